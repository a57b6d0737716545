package io.lograft.client.assign;

import io.lograft.model.TopicPartition;
import java.util.List;
import java.util.Map;

/**
 * Assigns the partitions of all topics to the members in turn, skipping members that do not subscribe to the topic. The
 * result is even if all have the same subscription. A membership change moves almost all partitions. Stateless.
 */
public final class RoundRobinAssignor implements Assignor {
    @Override
    public String name() {
        return "roundrobin";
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
        int turn = 0;
        for (String topic :
                AssignorMemberSorter.byTopic(partitionCounts, members, order).keySet()) {
            for (int partition = 0; partition < partitionCounts.get(topic); partition++) {
                while (!members.get(order.get(turn)).topics().contains(topic)) {
                    turn = (turn + 1) % order.size();
                }
                assignment.get(order.get(turn)).add(new TopicPartition(topic, partition));
                turn = (turn + 1) % order.size();
            }
        }
        return AssignorMemberSorter.ordered(assignment);
    }
}
