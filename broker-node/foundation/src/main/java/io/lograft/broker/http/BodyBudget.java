package io.lograft.broker.http;

import io.lograft.broker.budget.Pool;

/**
 * The memory for the bodies that arrive at one port. Their senders have not signed in yet, so their addresses share it.
 *
 * @param largeBytes a body above {@link #SMALL_BYTES_MAX} counts here as it arrives, until its handler has returned
 */
record BodyBudget(int bytesMax, Pool largeBytes) {
    static final int SMALL_BYTES_MAX = 64 << 10;

    private static final int LARGEST_OF_ADDRESS = 6;

    BodyBudget(int bytesMax) {
        this(bytesMax, Pool.withShare((long) LARGEST_OF_ADDRESS * bytesMax));
    }
}
