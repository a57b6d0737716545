package io.lograft.broker.http;

import io.lograft.broker.budget.TenantFairSharePool;

/**
 * Limits the size and total memory of the request bodies at one HTTP port. The senders are not authenticated yet, so
 * the memory is shared by address.
 *
 * @param largeBytes is charged for a body above {@link #SMALL_BYTES_MAX} as it arrives, until its handler has returned
 */
record HttpBodyMemoryBudget(int bytesMax, TenantFairSharePool largeBytes) {
    static final int SMALL_BYTES_MAX = 64 << 10;

    private static final int LARGEST_OF_ADDRESS = 6;

    HttpBodyMemoryBudget(int bytesMax) {
        this(bytesMax, TenantFairSharePool.withShare((long) LARGEST_OF_ADDRESS * bytesMax));
    }
}
