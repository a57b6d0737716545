package io.lograft.broker.http;

import io.lograft.broker.budget.TenantFairSharePool;

/**
 * Limits the size and total memory of the request bodies at one HTTP port. A body is read before its sender is
 * authenticated, so the memory is divided among IP addresses instead of users.
 *
 * @param largeBytes the memory pool for bodies larger than {@link #SMALL_BYTES_MAX}. A body's bytes are charged as they
 *     arrive, and released when the request handler has returned
 */
record HttpBodyMemoryBudget(int bytesMax, TenantFairSharePool largeBytes) {
    static final int SMALL_BYTES_MAX = 64 << 10;

    private static final int LARGEST_OF_ADDRESS = 6;

    HttpBodyMemoryBudget(int bytesMax) {
        this(bytesMax, TenantFairSharePool.withShare((long) LARGEST_OF_ADDRESS * bytesMax));
    }
}
