package io.lograft.broker.http;

import io.lograft.broker.budget.Pool;

/**
 * Limits the size and total memory of the request bodies at one HTTP port. The senders are not authenticated yet, so
 * the memory is shared by address.
 *
 * @param largeBytes is charged for a body above {@link #SMALL_BYTES_MAX} as it arrives, until its handler has returned
 */
record BodyBudget(int bytesMax, Pool largeBytes) {
    static final int SMALL_BYTES_MAX = 64 << 10;

    private static final int LARGEST_OF_ADDRESS = 6;

    BodyBudget(int bytesMax) {
        this(bytesMax, Pool.withShare((long) LARGEST_OF_ADDRESS * bytesMax));
    }
}
