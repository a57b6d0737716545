package io.lograft.client.core.fetch;

import java.util.function.LongSupplier;

/**
 * Bounds the prefetch from one broker: bytes granted to it and not yet received, and bytes received that wait for the
 * application, together stay within a budget, over all the streams that follow each other. Owned by: client loop.
 */
public final class FetchCredit {
    private final LongSupplier budget;
    private long outstandingBytes;
    private long bufferedBytes;

    /** A change of the budget takes effect with the next grant. */
    public FetchCredit(LongSupplier budget) {
        this.budget = budget;
    }

    /** A new stream: the credit of the one before is void. The first grant, at least one byte. */
    public long open() {
        outstandingBytes = Math.max(1, budget.getAsLong() - bufferedBytes);
        return outstandingBytes;
    }

    /** Data came in; a batch above the credit that was left overdraws it, on both sides alike. */
    public void received(long bytes) {
        outstandingBytes -= bytes;
        bufferedBytes += bytes;
    }

    /**
     * The application took data, or it was dropped. Answers the bytes to grant now: 0 until a quarter of the budget is
     * free.
     */
    public long consumed(long bytes) {
        bufferedBytes -= bytes;
        long budgetBytes = budget.getAsLong();
        long free = budgetBytes - bufferedBytes - outstandingBytes;
        if (free < budgetBytes / 4) {
            return 0;
        }
        outstandingBytes += free;
        return free;
    }
}
