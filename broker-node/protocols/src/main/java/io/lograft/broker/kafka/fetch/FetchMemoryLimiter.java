package io.lograft.broker.kafka.fetch;

import io.lograft.broker.budget.Tenant;
import io.lograft.broker.budget.TenantFairSharePool;

/**
 * Limits the broker memory that holds records which were read for Kafka fetch responses, but are not sent yet. Each
 * user (principal) may hold only a share of this memory.
 *
 * <p>A consumer may leave a response unread for minutes. So the more memory a user holds, the smaller that user's
 * responses become, which leaves room for the user's other consumers. A user whose share is exhausted gets no records,
 * while other users continue. Thread-safe.
 */
public final class FetchMemoryLimiter {
    private static final int RESPONSE_BYTES_MAX = 8 << 20;
    /** A socket buffer accepts this much even if the consumer does not read. */
    private static final int RESPONSE_BYTES_MIN = 16 << 10;

    private static final int SHARES = 8;

    private final TenantFairSharePool pool;

    public FetchMemoryLimiter(long bytesMax) {
        pool = new TenantFairSharePool(bytesMax);
    }

    public long heldBytes() {
        return pool.held();
    }

    /** Opens a lease for the records of one response. The caller closes it. */
    public TenantFairSharePool.Lease lease(Tenant user) {
        return pool.lease(user);
    }

    /**
     * Returns the current size limit of a response, or 0 if the user's share is exhausted. It falls to the minimum once
     * the user holds half of the memory, or only an eighth is free.
     */
    public int responseBytesMax(TenantFairSharePool.Lease lease) {
        long ample = Math.min(pool.size() / 2 - lease.heldByTenant(), pool.size() / 8 * 7 - pool.held());
        return (int) Math.min(lease.room(), Math.clamp(ample / SHARES, RESPONSE_BYTES_MIN, RESPONSE_BYTES_MAX));
    }

    /** Returns the size limit of a response's first batch. There is none for a user that holds no memory. */
    public int firstBatchBytesMax(TenantFairSharePool.Lease lease) {
        return lease.heldByTenant() == 0 ? Integer.MAX_VALUE : Math.clamp(lease.room(), 0, Integer.MAX_VALUE);
    }
}
