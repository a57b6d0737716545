package io.lograft.broker.access;

/**
 * Rejects a request that exceeds a quota, in a protocol such as REST that cannot delay its client. Carries the time
 * that the client should wait.
 */
public final class QuotaUsedUpException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final long delayMs;

    public QuotaUsedUpException(CallerIdentity who, long delayMs) {
        super("a quota of " + who.principal() + " is used up for " + delayMs + " ms", null, false, false);
        this.delayMs = delayMs;
    }

    public long delayMs() {
        return delayMs;
    }
}
