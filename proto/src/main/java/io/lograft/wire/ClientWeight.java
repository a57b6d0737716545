package io.lograft.wire;

/**
 * Combines a client's request rate and byte rate into one load score. Brokers use it to choose the busiest clients for
 * their statistics, and the SDK to sort them.
 */
public final class ClientWeight {
    /** A flood of small requests must rank high too. */
    private static final int BYTES_PER_REQUEST = 1024;

    private ClientWeight() {}

    public static double of(double requests, double bytes) {
        return requests * BYTES_PER_REQUEST + bytes;
    }
}
