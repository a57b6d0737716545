package io.lograft.client.core.fetch;

import java.util.function.LongSupplier;

/**
 * Flow control for a consumer's fetches from one broker. The consumer grants credit: the number of bytes that the
 * broker may send. Outstanding credit plus the bytes buffered for the application stay within a budget, even across
 * reconnects. Owned by: client loop.
 */
public final class FetchCredit {
    private final LongSupplier budget;
    private long outstandingBytes;
    private long bufferedBytes;

    /** A change of the budget takes effect with the next grant. */
    public FetchCredit(LongSupplier budget) {
        this.budget = budget;
    }

    /** Starts a new stream, which cancels the previous one's credit. Returns the first grant, at least one byte. */
    public long open() {
        outstandingBytes = Math.max(1, budget.getAsLong() - bufferedBytes);
        return outstandingBytes;
    }

    /** Records received data. A batch larger than the remaining credit overdraws it, as it does at the broker. */
    public void received(long bytes) {
        outstandingBytes -= bytes;
        bufferedBytes += bytes;
    }

    /**
     * Records that data was consumed or dropped. Returns the bytes to grant now, which is 0 until a quarter of the
     * budget is free.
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
