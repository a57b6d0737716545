package io.lograft.broker.remote.store;

/**
 * Spaces the transfers of one direction, so that they keep to a rate. A transfer begins when those before it have had
 * their time, and an idle time earns no credit. Safe for use by several threads.
 */
public final class BytePace {
    private final double bytesPerSecond;
    private double nextMs = -Double.MAX_VALUE;
    private long latestMs = Long.MIN_VALUE;
    private long totalDelayMs;

    public BytePace(long bytesPerSecond) {
        this.bytesPerSecond = (double) bytesPerSecond;
    }

    public static BytePace unlimited() {
        return new BytePace(Long.MAX_VALUE);
    }

    /** Counts a transfer, and returns in how many milliseconds it may begin. */
    public synchronized long book(long bytes, long nowMs) {
        // A thread that read the clock before another one may get here after it.
        latestMs = Math.max(latestMs, nowMs);
        double beginMs = Math.max((double) latestMs, nextMs);
        nextMs = beginMs + 1_000.0 * (double) bytes / bytesPerSecond;
        long delayMs = (long) (beginMs - (double) latestMs);
        totalDelayMs += delayMs;
        return delayMs;
    }

    /** The sum of all delays so far. */
    public synchronized long totalDelayMs() {
        return totalDelayMs;
    }
}
