package io.lograft.client.core.fetch;

import io.lograft.model.Backoff;

/**
 * The follower in the client's rack, and whether to read from it now. After a failure the leader is read for a pause
 * that doubles, as the follower may never serve: it may be of an older version, or have {@code replica.selector=leader}.
 *
 * <p>Owned by: client loop.
 */
final class RackFollower {
    private static final int NONE = -1;
    private static final Backoff PAUSES = new Backoff(100, 30_000);

    private int broker = NONE;
    private long pauseMs;
    private long avoidedUntilMs = Long.MIN_VALUE;

    /** Takes the follower that the metadata name, -1 for none. */
    void named(int follower) {
        if (follower != broker) {
            broker = follower;
            forgetFailures();
        }
    }

    /** The broker to read from. */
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
