package io.lograft.broker.replica.transport;

/**
 * The rate limit that a follower's broker gives to one leader for sending records to replicas that are catching up.
 *
 * @param bytesPerSecond the rate; 0 for unlimited
 * @param share the fraction of that rate that the leader may use now; below 1 while commits on the follower's broker
 *     are slow
 */
public record CatchUpRateGrant(long bytesPerSecond, double share) {
    /** The grant that applies until the receiver has sent one. */
    static final CatchUpRateGrant NONE = new CatchUpRateGrant(0, 1);
}
