package io.lograft.client.core.queue;

/**
 * Estimates how many records a queue worker should prefetch beyond those that it can start at once: as many as it
 * recently finished in one short time window. A slow worker prefetches none, so that it holds no record that another
 * worker could start.
 *
 * <p>The estimate is the larger of two counts. The first is per window of elapsed time, and covers all of the worker's
 * record handlers. The second is per window of time spent inside a handler, and so excludes waiting for the leader.
 * Without the second count, a worker whose network round trip exceeds the window would stay at one record.
 */
final class QueuePrefetchEstimator {
    private static final long WINDOW_MS = 50;
    private static final long FORGOTTEN_AFTER_MS = 2_000;

    private final int recordsMax;
    private long window;
    private int countNow;
    private int countBefore;
    /** Rises by one for each record, and settles at the number that one handler finishes in a window. */
    private double countByHandlerTime;

    private long finishedMs;

    QueuePrefetchEstimator(int recordsMax) {
        this.recordsMax = recordsMax;
    }

    void finished(long tookMs, long nowMs) {
        advance(nowMs);
        countNow += tookMs < WINDOW_MS ? 1 : 0;
        countByHandlerTime = tookMs < WINDOW_MS
                ? Math.min(recordsMax, countByHandlerTime * (WINDOW_MS - tookMs) / WINDOW_MS + 1)
                : 0;
        finishedMs = nowMs;
    }

    int records(long nowMs) {
        advance(nowMs);
        return Math.min(recordsMax, Math.max((int) countByHandlerTime, Math.max(countNow, countBefore)));
    }

    private void advance(long nowMs) {
        if (nowMs - finishedMs > FORGOTTEN_AFTER_MS) {
            countByHandlerTime = 0;
        }
        long present = Math.floorDiv(nowMs, WINDOW_MS);
        if (present != window) {
            countBefore = present == window + 1 ? countNow : 0;
            countNow = 0;
            window = present;
        }
    }
}
