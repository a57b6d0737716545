package io.lograft.broker.group.consumer;

import io.lograft.broker.group.GroupCoordinatorTopicView;
import io.lograft.broker.group.GroupRecord.ConsumerMemberState;
import io.lograft.broker.group.GroupRecord.HeldPartition;
import io.lograft.broker.group.assign.AssignorInput;
import io.lograft.broker.group.assign.CoordinatorAssignor;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * The target assignment of a KIP-848 consumer group: the partitions that each member should eventually own, without
 * overlap. It is computed from the current assignments, so few partitions move even when a new coordinator recomputes
 * it. Immutable.
 */
final class TargetAssignment {
    static final TargetAssignment NONE =
            new TargetAssignment(SubscribedTopics.NONE, CoordinatorAssignor.ALL.getFirst(), new TreeMap<>());

    private final SubscribedTopics subscribed;
    private final CoordinatorAssignor assignor;
    private final SortedMap<String, SortedSet<PartitionId>> byMember;

    private TargetAssignment(
            SubscribedTopics subscribed,
            CoordinatorAssignor assignor,
            SortedMap<String, SortedSet<PartitionId>> byMember) {
        this.subscribed = subscribed;
        this.assignor = assignor;
        this.byMember = byMember;
    }

    static TargetAssignment of(Collection<ConsumerMemberState> members, GroupCoordinatorTopicView catalog) {
        SubscribedTopics interest = SubscribedTopics.of(members, catalog);
        SortedMap<String, AssignorInput.Member> inputs = new TreeMap<>();
        for (ConsumerMemberState member : members) {
            String id = member.identity().memberId();
            SortedSet<PartitionId> held = member.holdings().assigned().stream()
                    .map(HeldPartition::partition)
                    .collect(Collectors.toCollection(TreeSet::new));
            inputs.put(
                    id,
                    new AssignorInput.Member(
                            member.identity().instanceId(), interest.topics().get(id), held));
        }
        CoordinatorAssignor assignor = preferredAssignor(members);
        return new TargetAssignment(
                interest, assignor, assignor.assign(new AssignorInput(inputs, interest.partitionCounts())));
    }

    /** Returns the assignor that most members prefer, or the earliest listed on a tie. Classic members do not vote. */
    private static CoordinatorAssignor preferredAssignor(Collection<ConsumerMemberState> members) {
        return CoordinatorAssignor.ALL.stream()
                .max(Comparator.comparingLong((CoordinatorAssignor assignor) -> members.stream()
                                .filter(member -> !member.isClassic())
                                .filter(member -> CoordinatorAssignor.named(
                                                member.subscription().assignor())
                                        .filter(assignor::equals)
                                        .isPresent())
                                .count())
                        .thenComparingInt(assignor -> -CoordinatorAssignor.ALL.indexOf(assignor)))
                .orElseThrow();
    }

    /** Returns a copy in which a static member has its new member id. */
    TargetAssignment renamed(String formerId, String memberId) {
        SortedMap<String, SortedSet<TopicId>> topics = new TreeMap<>(subscribed.topics());
        topics.put(memberId, topics.remove(formerId));
        SortedMap<String, SortedSet<PartitionId>> renamed = new TreeMap<>(byMember);
        renamed.put(memberId, renamed.remove(formerId));
        return new TargetAssignment(new SubscribedTopics(topics, subscribed.partitionCounts()), assignor, renamed);
    }

    /** Returns true if the members' subscribed topics or their partition counts have changed. */
    boolean isOutdated(Collection<ConsumerMemberState> members, GroupCoordinatorTopicView catalog) {
        return !subscribed.equals(SubscribedTopics.of(members, catalog));
    }

    /** Returns true if any member subscribes to the topic. */
    boolean covers(TopicId topic) {
        return subscribed.partitionCounts().containsKey(topic);
    }

    String assignorName() {
        return assignor.name();
    }

    SortedSet<PartitionId> of(String memberId) {
        return byMember.getOrDefault(memberId, Collections.emptySortedSet());
    }
}
