package io.lograft.metadata.image;

import io.lograft.metadata.command.ReplicaAssignment;
import io.lograft.model.BrokerId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Counts the replicas of each broker in one image, so that a new topic need not visit all partitions. Only the builder of
 * that image changes it.
 */
public final class ReplicaCounts {
    private final Map<BrokerId, Integer> replicas = new HashMap<>();
    private final Map<BrokerId, Integer> preferredLeaders = new HashMap<>();

    ReplicaCounts() {}

    ReplicaCounts(ReplicaCounts original) {
        replicas.putAll(original.replicas);
        preferredLeaders.putAll(original.preferredLeaders);
    }

    /** Returns the broker's replicas, including those that a reassignment adds or will drop. */
    public int of(BrokerId broker) {
        return replicas.getOrDefault(broker, 0);
    }

    /** Returns the number of partitions whose first replica is on this broker. */
    public int preferredLeadersOf(BrokerId broker) {
        return preferredLeaders.getOrDefault(broker, 0);
    }

    /** Counts a partition, or takes that back with -1. */
    void add(PartitionImage partition, int times) {
        List<ReplicaAssignment> assigned = partition.replicas();
        assigned.forEach(replica -> replicas.merge(replica.broker(), times, ReplicaCounts::sumOrNone));
        if (!assigned.isEmpty()) {
            preferredLeaders.merge(assigned.getFirst().broker(), times, ReplicaCounts::sumOrNone);
        }
    }

    private static Integer sumOrNone(int count, int more) {
        return count + more == 0 ? null : count + more;
    }
}
