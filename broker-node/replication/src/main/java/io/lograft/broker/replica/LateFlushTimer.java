package io.lograft.broker.replica;

/**
 * Tells a replica when its own fsync is late. With the commit mode QUORUM, only then do its unflushed records count for a
 * commit. So on healthy disks, every commit has the fsyncs of all replicas.
 *
 * <p>Owned by: partition loop.
 */
final class LateFlushTimer {
    /** A longer fsync is late. */
    static final long LATE_MS = 10;

    private static final long NEVER = Long.MAX_VALUE;

    private long awaitedOffset;
    private long lateAtMs = NEVER;

    /** Takes the present offsets. The time runs from an append until a flush covers it. */
    void update(long logEndOffset, long flushedOffset, long nowMs) {
        if (flushedOffset >= logEndOffset) {
            lateAtMs = NEVER;
        } else if (lateAtMs == NEVER || flushedOffset >= awaitedOffset) {
            awaitedOffset = logEndOffset;
            lateAtMs = nowMs + LATE_MS;
        }
    }

    /** Returns the time from which the awaited flush is late, or Long.MAX_VALUE if all records are flushed. */
    long lateAtMs() {
        return lateAtMs;
    }
}
