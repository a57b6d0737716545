package io.lograft.client.core.fetch;

import io.lograft.model.Backoff;

/**
 * Decides whether a consumer fetches from the follower in its rack or from the leader. After a failure at the follower,
 * the consumer uses the leader for an exponentially growing time. The failure may be permanent, because the follower
 * may have {@code replica.selector=leader}.
 *
 * <p>Owned by: client loop.
 */
final class RackFollowerSelector {
    private static final int NONE = -1;
    private static final Backoff BACKOFF = new Backoff(100, 30_000);

    private int broker = NONE;
    private long backoffMs;
    private long avoidedUntilMs = Long.MIN_VALUE;

    /** Sets the follower from the metadata; -1 for none. */
    void setFollower(int follower) {
        if (follower != broker) {
            broker = follower;
            forgetFailures();
        }
    }

    /** Returns the follower, or the leader if there is none or it is in backoff. */
    int orElse(int leader, long nowMs) {
        return broker != NONE && nowMs >= avoidedUntilMs ? broker : leader;
    }

    boolean is(int other) {
        return broker != NONE && broker == other;
    }

    /** Returns the time of the next attempt. */
    long failed(long nowMs) {
        backoffMs = BACKOFF.afterMs(backoffMs);
        avoidedUntilMs = nowMs + backoffMs;
        return avoidedUntilMs;
    }

    void forgetFailures() {
        backoffMs = 0;
        avoidedUntilMs = Long.MIN_VALUE;
    }
}
