package io.lograft.client.assign;

import io.lograft.model.TopicPartition;
import java.util.List;
import java.util.Map;

/**
 * Splits each topic into consecutive ranges of partitions, one for each subscriber, like Kafka's assignor of this name.
 * The first members get one more if there is a remainder. Topics with equal partition counts and subscribers are
 * co-partitioned, which keeps joins local. With many small topics, the first members get more load. Stateless.
 */
public final class RangeAssignor implements Assignor {
    @Override
    public String name() {
        return "range";
    }

    @Override
    public boolean isCooperative() {
        return false;
    }

    @Override
    public Map<String, List<TopicPartition>> assign(
            Map<String, Integer> partitionCounts, Map<String, MemberSubscription> members) {
        List<String> order = AssignorMemberSorter.staticFirst(members);
        Map<String, List<TopicPartition>> assignment = AssignorMemberSorter.emptyAssignment(order);
        AssignorMemberSorter.byTopic(partitionCounts, members, order).forEach((topic, readers) -> {
            int count = partitionCounts.get(topic);
            int next = 0;
            for (int i = 0; i < readers.size(); i++) {
                int end = next + count / readers.size() + (i < count % readers.size() ? 1 : 0);
                while (next < end) {
                    assignment.get(readers.get(i)).add(new TopicPartition(topic, next++));
                }
            }
        });
        return AssignorMemberSorter.ordered(assignment);
    }
}
