package io.lograft.client.core.queue;

/**
 * How many records a worker takes beyond its free places: as many as it has lately finished in one short window. A worker
 * with slow records takes none, so that it holds nothing that another worker could begin.
 */
final class Prefetch {
    private static final long WINDOW_MS = 50;

    private final int recordsMax;
    private long window;
    private int countNow;
    private int countBefore;

    Prefetch(int recordsMax) {
        this.recordsMax = recordsMax;
    }

    void finished(long tookMs, long nowMs) {
        advance(nowMs);
        countNow += tookMs < WINDOW_MS ? 1 : 0;
    }

    int records(long nowMs) {
        advance(nowMs);
        return Math.min(recordsMax, Math.max(countNow, countBefore));
    }

    private void advance(long nowMs) {
        long present = Math.floorDiv(nowMs, WINDOW_MS);
        if (present != window) {
            countBefore = present == window + 1 ? countNow : 0;
            countNow = 0;
            window = present;
        }
    }
}
