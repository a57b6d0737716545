package io.lograft.broker.budget;

import io.lograft.model.Failure;
import java.util.concurrent.atomic.AtomicLong;

/** Limits the heap memory used by all transactional ids that a broker coordinates. Thread-safe. */
public final class TransactionalIdMemoryBudget {
    private final long bytesMax;
    private final HeapAccount heap;
    private final AtomicLong bytes = new AtomicLong();
    private final LimitRejectionCounter refusals = new LimitRejectionCounter();

    public TransactionalIdMemoryBudget(long bytesMax, HeapAccount heap) {
        this.bytesMax = bytesMax;
        this.heap = heap;
        heap.count(bytes::get);
    }

    public static TransactionalIdMemoryBudget unlimited() {
        return new TransactionalIdMemoryBudget(Long.MAX_VALUE, HeapAccount.NONE);
    }

    /** Returns the limit for one partition's ids. One broker may come to lead all partitions. */
    public long bytesMaxOfPartition(int partitionCount) {
        return bytesMax / partitionCount;
    }

    public LimitRejectionCounter refusals() {
        return refusals;
    }

    /** Adds to the used memory. A negative value releases memory. */
    public void add(long moreBytes) {
        bytes.addAndGet(moreBytes);
    }

    /** Returns whether the heap has room for another id, beside all other state and requests. */
    public boolean takesNewIds() {
        return heap.takesNewState();
    }

    /** Counts a refusal, and returns its failure. */
    public Failure refuse() {
        return refusals.refuse(
                OverloadLimitName.HEAP,
                "this broker has no memory for another transactional id, and its ids take " + bytes.get()
                        + " bytes; lower transactional.id.expiration.ms, or give the brokers a larger heap");
    }
}
