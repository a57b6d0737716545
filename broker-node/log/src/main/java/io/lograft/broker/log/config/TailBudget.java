package io.lograft.broker.log.config;

import java.util.concurrent.atomic.AtomicLong;

/**
 * How many bytes the tails of all logs that share it may keep in memory together. Where many partitions are written to
 * at once, their own limits would add up to more memory than there is. Safe for use by several threads.
 */
public final class TailBudget {
    private final long bytesMax;
    private final AtomicLong taken = new AtomicLong();

    public TailBudget(long bytesMax) {
        if (bytesMax < 0) {
            throw new IllegalArgumentException("tails of " + bytesMax + " bytes");
        }
        this.bytesMax = bytesMax;
    }

    /** Reserves bytes; false, and reserves none, if too few are left. */
    public boolean take(long bytes) {
        if (taken.addAndGet(bytes) <= bytesMax) {
            return true;
        }
        taken.addAndGet(-bytes);
        return false;
    }

    /** Releases reserved bytes. */
    public void giveBack(long bytes) {
        taken.addAndGet(-bytes);
    }

    /** Bytes that are taken now. */
    public long taken() {
        return taken.get();
    }

    @Override
    public String toString() {
        return bytesMax + " bytes for all tails";
    }
}
