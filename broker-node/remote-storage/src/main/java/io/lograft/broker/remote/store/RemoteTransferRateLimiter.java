package io.lograft.broker.remote.store;

/**
 * Limits the byte rate of either uploads to or downloads from remote storage. A transfer waits until the earlier
 * transfers would have finished at the allowed rate. Idle time is not saved up for a burst. Thread-safe.
 */
public final class RemoteTransferRateLimiter {
    private final double bytesPerSecond;
    private double nextMs = -Double.MAX_VALUE;
    private long totalDelayMs;

    public RemoteTransferRateLimiter(long bytesPerSecond) {
        this.bytesPerSecond = (double) bytesPerSecond;
    }

    public static RemoteTransferRateLimiter unlimited() {
        return new RemoteTransferRateLimiter(Long.MAX_VALUE);
    }

    /** Counts a transfer, and returns in how many milliseconds it may begin. */
    public synchronized long reserve(long bytes, long nowMs) {
        double beginMs = Math.max((double) nowMs, nextMs);
        nextMs = beginMs + 1_000.0 * (double) bytes / bytesPerSecond;
        long delayMs = (long) (beginMs - (double) nowMs);
        totalDelayMs += delayMs;
        return delayMs;
    }

    /** The sum of all delays so far. */
    public synchronized long totalDelayMs() {
        return totalDelayMs;
    }
}
