package io.lograft.broker.budget;

/** Limits the number of new connections that are accepted per second. Thread-safe. */
public final class ConnectionRateLimiter {
    private static final long SECOND_MS = 1_000;
    private static final long DELAYED_WITHIN_MS = 100;

    private int perSecondMax;
    private long secondEndMs = Long.MIN_VALUE;
    private int count;

    public ConnectionRateLimiter(int perSecondMax) {
        this.perSecondMax = perSecondMax;
    }

    public synchronized void limitTo(int newPerSecondMax) {
        perSecondMax = newPerSecondMax;
    }

    /** Returns true if a connection that is accepted now has most likely waited for the end of a pause. */
    public synchronized boolean hasDelayed(long nowMs) {
        return count >= perSecondMax && nowMs >= secondEndMs && nowMs - secondEndMs < DELAYED_WITHIN_MS;
    }

    /** Counts a connection, and returns how long the port has to wait before it accepts the next one. */
    public synchronized long pauseMs(long nowMs) {
        if (nowMs >= secondEndMs) {
            secondEndMs = nowMs + SECOND_MS;
            count = 0;
        }
        return ++count >= perSecondMax ? secondEndMs - nowMs : 0;
    }
}
