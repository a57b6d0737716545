package io.lograft.broker.sim.combined;

import io.lograft.proto.v1.GroupAtRisk;
import io.lograft.proto.v1.RewindOffset;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;

/** The groups and queues that a restore has named as at risk, until the operator has rewound them. */
final class Rewinds {
    private final Map<String, GroupAtRisk> due = new TreeMap<>();

    /** The operator knows that the other groups write nothing. */
    void follow(List<GroupAtRisk> atRisk) {
        atRisk.stream()
                .filter(group ->
                        List.of(ExactlyOnceStage.GROUP, QueueWork.QUEUE).contains(group.getName()))
                .forEach(group -> due.put(group.getName(), group));
    }

    boolean isDue(String group) {
        return due.containsKey(group);
    }

    /** Where the group is to continue. Empty for a partition that the report leaves as it is. */
    OptionalLong offset(String group, String topic, int partition) {
        List<RewindOffset> offsets = due.get(group).getRewindToList();
        return offsets.isEmpty()
                ? OptionalLong.of(0)
                : offsets.stream()
                        .filter(offset -> offset.getTopic().equals(topic) && offset.getPartition() == partition)
                        .mapToLong(RewindOffset::getOffset)
                        .findFirst();
    }

    void done(String group) {
        due.remove(group);
    }

    /** The cluster is lost, and the reports about it mean nothing to the next one. */
    void forget() {
        due.clear();
    }
}
