package io.lograft.broker.replica.transport;

/**
 * The rate of catch-up replication that a follower's broker grants to one leader.
 *
 * @param bytesPerSecond 0 for unlimited
 * @param share the fraction of that rate that the leader may use now; below 1 while the receiver's commits are slow
 */
public record CatchUpRateGrant(long bytesPerSecond, double share) {
    /** The grant that applies until the receiver has sent one. */
    static final CatchUpRateGrant NONE = new CatchUpRateGrant(0, 1);
}
