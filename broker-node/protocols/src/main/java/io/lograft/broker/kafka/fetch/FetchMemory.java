package io.lograft.broker.kafka.fetch;

import io.lograft.broker.budget.Pool;
import io.lograft.broker.budget.Tenant;

/**
 * Bounds the records that all fetches have read and not yet sent. A consumer may leave an answer unread for minutes, so
 * a user's answers shrink as their share fills, and their other consumers go on. Beyond the share they get no records,
 * and other users go on. Safe for use by several threads.
 */
public final class FetchMemory {
    private static final int ANSWER_BYTES_MAX = 8 << 20;
    /** A socket takes so much at once, whether its consumer reads or not. */
    private static final int ANSWER_BYTES_MIN = 16 << 10;

    private static final int SHARES = 8;

    private final Pool pool;

    public FetchMemory(long bytesMax) {
        pool = new Pool(bytesMax);
    }

    /** Counts the records of one answer. The caller closes it. */
    public Pool.Lease lease(Tenant user) {
        return pool.lease(user);
    }

    /**
     * How large an answer may get now; 0 while the user's share is used up. Answers have the smallest size once the
     * user holds half of the memory, or only an eighth of it is free.
     */
    public int answerBytesMax(Pool.Lease lease) {
        long ample = Math.min(pool.size() / 2 - lease.heldByTenant(), pool.size() / 8 * 7 - pool.held());
        return (int) Math.min(lease.room(), Math.clamp(ample / SHARES, ANSWER_BYTES_MIN, ANSWER_BYTES_MAX));
    }

    /** How large the first batch of an answer may be. A user who holds nothing can read a batch of any size. */
    public int firstBatchBytesMax(Pool.Lease lease) {
        return lease.heldByTenant() == 0 ? Integer.MAX_VALUE : Math.clamp(lease.room(), 0, Integer.MAX_VALUE);
    }
}
