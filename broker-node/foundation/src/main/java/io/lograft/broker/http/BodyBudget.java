package io.lograft.broker.http;

import java.util.concurrent.Semaphore;

/**
 * The memory for the bodies that arrive at one port. Their senders have not signed in yet, so only a few connections at
 * a time may send a large one.
 *
 * @param largePlaces one is held from the first byte beyond {@link #SMALL_BYTES_MAX} until the request is complete
 */
record BodyBudget(int bytesMax, Semaphore largePlaces) {
    static final int SMALL_BYTES_MAX = 64 << 10;

    private static final int LARGE_MAX = 8;

    BodyBudget(int bytesMax) {
        this(bytesMax, new Semaphore(LARGE_MAX));
    }
}
