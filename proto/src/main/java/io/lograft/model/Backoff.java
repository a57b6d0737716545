package io.lograft.model;

/** An exponential retry backoff, which doubles from a first delay up to a maximum. */
public record Backoff(long firstMs, long maxMs) {
    /** The backoff of a client's requests to brokers. */
    public static final Backoff REQUESTS = new Backoff(20, 1_000);

    /** Returns the delay after this many consecutive failures, counted from 1. */
    public long delayMs(int failures) {
        int doublings = Math.max(failures, 1) - 1;
        boolean overflows = firstMs != 0 && doublings >= Long.numberOfLeadingZeros(firstMs);
        return overflows ? maxMs : Math.min(maxMs, firstMs << doublings);
    }

    /** Returns the delay that follows this one. Pass 0 at the first failure. */
    public long afterMs(long pauseMs) {
        return pauseMs > maxMs / 2 ? maxMs : Math.min(maxMs, Math.max(firstMs, 2 * pauseMs));
    }
}
