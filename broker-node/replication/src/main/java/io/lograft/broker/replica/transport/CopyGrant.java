package io.lograft.broker.replica.transport;

/**
 * How fast a broker takes old records from one leader.
 *
 * @param bytesPerSecond 0 for any rate
 * @param share of that rate that the leader may use now. It is below 1 while the receiver's commits are slow
 */
public record CopyGrant(long bytesPerSecond, double share) {
    /** Applies until the receiver has answered. */
    static final CopyGrant NONE = new CopyGrant(0, 1);
}
