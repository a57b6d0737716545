package io.lograft.broker.group;

/**
 * A group member's session timeout and rebalance timeout.
 *
 * @param sessionMs a member without a heartbeat for this long is considered dead
 * @param rebalanceMs how long it may take to join a rebalance, or to give up partitions
 */
public record GroupMemberTimeouts(int sessionMs, int rebalanceMs) {
    /** A member sends at least so many, so that a lost one does not end its session. */
    public static final int HEARTBEATS_PER_SESSION = 3;
}
