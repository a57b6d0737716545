package io.lograft.broker.replica.runtime;

import io.lograft.broker.replica.ConsumerReadableReplica;
import java.util.List;

/**
 * A snapshot of a replica's role and readable offsets, for readers on other threads. It is immutable, and published by
 * one volatile write.
 *
 * @param leaderEpoch the leader epoch in which the snapshot was taken
 * @param highWatermark the offset below which records are committed
 * @param logStartOffset where the partition starts for clients, which may be in remote storage
 * @param lastStableOffset the offset below which both the records and the markers of their transactions are committed
 * @param readReplicas on a leader, the followers to which it may redirect consumers
 */
public record ReplicaReadBounds(
        Role role,
        int leaderEpoch,
        long highWatermark,
        long logStartOffset,
        long lastStableOffset,
        List<ConsumerReadableReplica> readReplicas) {
    static final ReplicaReadBounds NOTHING = ReplicaReadBounds.leaderOnly(false, -1, 0, 0);

    /** Who may read the replica. */
    public enum Role {
        LEADER,
        /** Consumers of its rack may read. Its bounds may lag, so they never show that an offset does not exist. */
        FOLLOWER,
        /** Nothing may be read. */
        NONE
    }

    /** The view of a log without transactions, which is read only at its leader. */
    public static ReplicaReadBounds leaderOnly(
            boolean isLeader, int leaderEpoch, long highWatermark, long logStartOffset) {
        return new ReplicaReadBounds(
                isLeader ? Role.LEADER : Role.NONE,
                leaderEpoch,
                highWatermark,
                logStartOffset,
                highWatermark,
                List.of());
    }

    public boolean isLeader() {
        return role == Role.LEADER;
    }
}
