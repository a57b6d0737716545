package io.lograft.client.core.group;

/**
 * Makes a consumer's polls smaller after its application has exceeded the maximum poll interval. Such a member has lost
 * its partitions without a commit. With a poll of the same size it would lose them again, and never get further.
 *
 * <p>Polls within the interval never shrink, because an application may take its time for other reasons than the count
 * of records. Pure. Owned by: the consumer's thread.
 */
public final class PollSizer {
    private final long intervalMs;
    private int recordsMax = Integer.MAX_VALUE;
    private int polledCount;
    private long polledMs;

    public PollSizer(long maxPollIntervalMs) {
        this.intervalMs = maxPollIntervalMs;
    }

    /** Returns the greatest number of records for a poll that starts now. */
    public int pollStarted(long nowMs) {
        if (polledCount > 0) {
            long busyMs = Math.max(1, nowMs - polledMs);
            // Half of the interval leaves room for a handler that gets slower.
            int fitting = Math.clamp(polledCount * intervalMs / 2 / busyMs, 1, Integer.MAX_VALUE);
            recordsMax = busyMs >= intervalMs ? fitting : Math.max(recordsMax, fitting);
            polledCount = 0;
        }
        return recordsMax;
    }

    public void pollEnded(int recordCount, long nowMs) {
        polledCount = recordCount;
        polledMs = nowMs;
    }
}
