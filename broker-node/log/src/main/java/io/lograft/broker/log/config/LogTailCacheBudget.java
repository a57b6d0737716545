package io.lograft.broker.log.config;

import io.lograft.broker.budget.HeapAccount;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The memory budget that all logs share for caching their newest batches. With many active partitions, the limits of
 * the individual logs would add up to more than the heap. Thread-safe.
 */
public final class LogTailCacheBudget {
    private final long bytesMax;
    private final HeapAccount heap;
    private final AtomicLong taken = new AtomicLong();

    public LogTailCacheBudget(long bytesMax) {
        this(bytesMax, HeapAccount.NONE);
    }

    public LogTailCacheBudget(long bytesMax, HeapAccount heap) {
        if (bytesMax < 0) {
            throw new IllegalArgumentException("tails of " + bytesMax + " bytes");
        }
        this.bytesMax = bytesMax;
        this.heap = heap;
        heap.count(taken::get);
    }

    /** Reserves bytes; false, and reserves none, if too few are left. */
    public boolean take(long bytes) {
        if (taken.addAndGet(bytes) <= bytesMax && heap.hasRoomToCache()) {
            return true;
        }
        taken.addAndGet(-bytes);
        return false;
    }

    /** Releases reserved bytes. */
    public void release(long bytes) {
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
