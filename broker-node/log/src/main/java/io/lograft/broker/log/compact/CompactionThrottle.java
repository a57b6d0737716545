package io.lograft.broker.log.compact;

/**
 * Limits the bytes per second that log compaction reads and writes, by computing how long the caller must pause. Does
 * no I/O. Not thread-safe.
 */
public final class CompactionThrottle {
    private static final long NANOS_PER_SECOND = 1_000_000_000L;
    /** An idle time earns credit for at most this long. */
    private static final long CREDIT_NANOS_MAX = NANOS_PER_SECOND / 10;

    private double bytesPerSecond;
    private long freeAtNs;
    private boolean isStarted;

    /** {@code Double.MAX_VALUE} stands for no limit. */
    public CompactionThrottle(double bytesPerSecond) {
        this.bytesPerSecond = bytesPerSecond;
    }

    public double bytesPerSecond() {
        return bytesPerSecond;
    }

    /** Changes the rate. The pause that the former rate still demands is dropped. */
    public void limitTo(double newBytesPerSecond) {
        isStarted &= Double.compare(newBytesPerSecond, bytesPerSecond) == 0;
        bytesPerSecond = newBytesPerSecond;
    }

    /** Counts bytes that were moved; returns how many nanoseconds to pause before the next. */
    public long moved(long bytes, long nowNs) {
        if (!isStarted || nowNs - freeAtNs > CREDIT_NANOS_MAX) {
            isStarted = true;
            freeAtNs = nowNs - CREDIT_NANOS_MAX;
        }
        freeAtNs += (long) (bytes / bytesPerSecond * NANOS_PER_SECOND);
        return Math.max(0, freeAtNs - nowNs);
    }
}
