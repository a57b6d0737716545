package io.lograft.model;

/** How long to pause before something is tried again: doubling from a first pause up to a greatest one. */
public record Backoff(long firstMs, long maxMs) {
    /** For a client's requests to brokers. */
    public static final Backoff REQUESTS = new Backoff(20, 1_000);

    /** The pause after this many failures in a row, 1 for the first. */
    public long delayMs(int failures) {
        int doublings = Math.max(failures, 1) - 1;
        boolean overflows = firstMs != 0 && doublings >= Long.numberOfLeadingZeros(firstMs);
        return overflows ? maxMs : Math.min(maxMs, firstMs << doublings);
    }

    /** The pause that follows this one. Before the first failure, the pause is 0. */
    public long afterMs(long pauseMs) {
        return pauseMs > maxMs / 2 ? maxMs : Math.min(maxMs, Math.max(firstMs, 2 * pauseMs));
    }
}
