package io.lograft.broker.replica.runtime;

import io.lograft.broker.replica.ReadReplica;
import java.util.List;

/**
 * A replica's state for readers on other threads; immutable, published by one volatile write.
 *
 * @param leaderEpoch epoch of the leadership that the view belongs to
 * @param highWatermark records below are committed
 * @param logStartOffset where the partition starts for clients, which may be in remote storage
 * @param lastStableOffset records below are committed, and so are the markers of their transactions
 * @param readReplicas of a leader: the followers that it may send consumers to
 */
public record ReplicaReadView(
        Role role,
        int leaderEpoch,
        long highWatermark,
        long logStartOffset,
        long lastStableOffset,
        List<ReadReplica> readReplicas) {
    static final ReplicaReadView NOTHING = new ReplicaReadView(false, -1, 0, 0);

    /** Who may read the replica. */
    public enum Role {
        LEADER,
        /** Consumers of its rack may read. Its bounds may lag, so they never show that an offset does not exist. */
        FOLLOWER,
        /** Nothing may be read. */
        NONE
    }

    /** The view of a log without transactions, which is read only at its leader. */
    public ReplicaReadView(boolean isLeader, int leaderEpoch, long highWatermark, long logStartOffset) {
        this(isLeader ? Role.LEADER : Role.NONE, leaderEpoch, highWatermark, logStartOffset, highWatermark, List.of());
    }

    public boolean isLeader() {
        return role == Role.LEADER;
    }
}
