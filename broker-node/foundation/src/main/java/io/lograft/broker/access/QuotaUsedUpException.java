package io.lograft.broker.access;

/** Refuses a request of a front that cannot hold its client back, and tells the client how long to wait. */
public final class QuotaUsedUpException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final long delayMs;

    public QuotaUsedUpException(Identity who, long delayMs) {
        super("a quota of " + who.principal() + " is used up for " + delayMs + " ms", null, false, false);
        this.delayMs = delayMs;
    }

    public long delayMs() {
        return delayMs;
    }
}
