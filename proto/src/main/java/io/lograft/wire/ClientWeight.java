package io.lograft.wire;

/** How busy a client is, as one number. Brokers keep the heaviest clients by it, and the SDK sorts by it. */
public final class ClientWeight {
    /** A flood of small requests must rank high too. */
    private static final int BYTES_PER_REQUEST = 1024;

    private ClientWeight() {}

    public static double of(double requests, double bytes) {
        return requests * BYTES_PER_REQUEST + bytes;
    }
}
