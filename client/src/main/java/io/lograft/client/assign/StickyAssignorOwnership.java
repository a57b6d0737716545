package io.lograft.client.assign;

import io.lograft.model.TopicPartition;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The sticky assignor's view of which member owns which partition. If two members claim one, the later generation wins.
 * If their generations are equal, which should not happen, the partition is treated as unowned. Pure.
 *
 * @param owned the partitions that each member owns, as far as the topics exist; in the order of {@link #members}
 * @param disputed partitions claimed by two members of one generation
 * @param former each partition's previous owner: the member with the newest of the outdated claims
 */
record StickyAssignorOwnership(
        List<String> members,
        Map<String, List<TopicPartition>> owned,
        Set<TopicPartition> disputed,
        Map<TopicPartition, String> former) {

    static StickyAssignorOwnership of(Map<String, Integer> partitionCounts, Map<String, MemberSubscription> members) {
        // Among members above their quota, the first ones keep more. Kafka visits them in HashMap order, so this does
        // too.
        Map<String, List<TopicPartition>> owned = new HashMap<>();
        Map<TopicPartition, String> owners = new HashMap<>();
        Set<TopicPartition> disputed = new HashSet<>();
        int newest = -1;
        for (Map.Entry<String, MemberSubscription> entry : members.entrySet()) {
            String member = entry.getKey();
            int generation = AssignorMemberSorter.generation(entry.getValue());
            newest = Math.max(newest, generation);
            owned.put(member, new ArrayList<>());
            for (TopicPartition partition : entry.getValue().owned()) {
                if (partitionCounts.getOrDefault(partition.topic(), 0) <= partition.partition()) {
                    continue;
                }
                String other = owners.get(partition);
                int othersGeneration = other == null ? -1 : AssignorMemberSorter.generation(members.get(other));
                if (other != null && generation == othersGeneration) {
                    disputed.add(partition);
                } else if (other == null || generation > othersGeneration) {
                    owned.get(member).add(partition);
                    owners.put(partition, member);
                    if (other != null) {
                        owned.get(other).remove(partition);
                    }
                }
            }
        }
        return new StickyAssignorOwnership(List.copyOf(owned.keySet()), owned, disputed, former(members, newest));
    }

    private static Map<TopicPartition, String> former(Map<String, MemberSubscription> members, int newest) {
        Map<TopicPartition, String> former = new HashMap<>();
        Map<TopicPartition, Integer> generations = new HashMap<>();
        members.forEach((member, subscription) -> {
            int generation = AssignorMemberSorter.generation(subscription);
            for (TopicPartition partition : generation < newest ? subscription.owned() : List.<TopicPartition>of()) {
                if (!generations.containsKey(partition) || generation > generations.get(partition)) {
                    generations.put(partition, generation);
                    former.put(partition, member);
                }
            }
        });
        return former;
    }
}
