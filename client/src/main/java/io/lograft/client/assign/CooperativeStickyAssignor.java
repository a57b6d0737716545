package io.lograft.client.assign;

import io.lograft.model.TopicPartition;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Assigns partitions as evenly as possible with as few moves as possible, and rebalances incrementally (KIP-429). The
 * owner of a partition that moves revokes it and rejoins, while it keeps reading its others. Only then does the new
 * owner get it.
 *
 * <p>The result matches Kafka's assignor of this name, for equal and unequal subscriptions, except in three cases in
 * which that one fails or assigns wrongly: a member claims a partition from an earlier generation but no longer
 * subscribes to its topic; a topic was recreated with fewer partitions; the group is empty. Racks are ignored.
 * Stateless.
 */
public final class CooperativeStickyAssignor implements Assignor {
    @Override
    public String name() {
        return "cooperative-sticky";
    }

    @Override
    public boolean isCooperative() {
        return true;
    }

    @Override
    public Map<String, List<TopicPartition>> assign(
            Map<String, Integer> partitionCounts, Map<String, MemberSubscription> members) {
        if (members.isEmpty()) {
            return Map.of();
        }
        StickyAssignorOwnership claims = StickyAssignorOwnership.of(partitionCounts, members);
        Map<String, List<String>> readers = AssignorMemberSorter.byTopic(partitionCounts, members, members.keySet());
        Map<String, Integer> counts = new HashMap<>();
        readers.keySet().forEach(topic -> counts.put(topic, partitionCounts.get(topic)));
        boolean isEqual = members.values().stream()
                        .map(MemberSubscription::topics)
                        .distinct()
                        .count()
                == 1;
        return AssignorMemberSorter.ordered(
                isEqual
                        ? new UniformStickyAssignment(counts, claims).assign()
                        : withoutMoving(new GeneralStickyAssignment(counts, readers, claims).assign(), members));
    }

    /** Removes newly assigned partitions that another member must revoke first. */
    private static Map<String, Set<TopicPartition>> withoutMoving(
            Map<String, Set<TopicPartition>> assignment, Map<String, MemberSubscription> members) {
        Set<TopicPartition> revoked = new HashSet<>();
        members.forEach((member, subscription) -> subscription.owned().stream()
                .filter(partition -> !assignment.get(member).contains(partition))
                .forEach(revoked::add));
        assignment.forEach((member, partitions) -> {
            Set<TopicPartition> owned = Set.copyOf(members.get(member).owned());
            partitions.removeIf(partition -> revoked.contains(partition) && !owned.contains(partition));
        });
        return assignment;
    }
}
