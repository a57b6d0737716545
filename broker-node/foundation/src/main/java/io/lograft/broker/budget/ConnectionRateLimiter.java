package io.lograft.broker.budget;

/** Limits the number of new connections that are accepted per second. Thread-safe. */
public final class ConnectionRateLimiter {
    private static final long SECOND_MS = 1_000;

    private int perSecondMax;
    private long secondEndMs = Long.MIN_VALUE;
    private int count;

    public ConnectionRateLimiter(int perSecondMax) {
        this.perSecondMax = perSecondMax;
    }

    public synchronized void limitTo(int newPerSecondMax) {
        perSecondMax = newPerSecondMax;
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
