package io.lograft.client.core.fetch;

import io.lograft.model.Backoff;

/**
 * Decides whether a consumer fetches from the follower in its rack or from the leader. After a failure it uses the
 * leader for an exponential backoff, because the follower may never serve it: it may be an older version, or have
 * {@code replica.selector=leader}.
 *
 * <p>Owned by: client loop.
 */
final class RackFollower {
    private static final int NONE = -1;
    private static final Backoff PAUSES = new Backoff(100, 30_000);

    private int broker = NONE;
    private long pauseMs;
    private long avoidedUntilMs = Long.MIN_VALUE;

    /** Sets the follower from the metadata; -1 for none. */
    void named(int follower) {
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
        pauseMs = PAUSES.afterMs(pauseMs);
        avoidedUntilMs = nowMs + pauseMs;
        return avoidedUntilMs;
    }

    void forgetFailures() {
        pauseMs = 0;
        avoidedUntilMs = Long.MIN_VALUE;
    }
}
