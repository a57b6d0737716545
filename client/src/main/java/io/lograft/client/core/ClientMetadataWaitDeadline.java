package io.lograft.client.core;

/**
 * Limits how long the SDK waits for something, such as a topic, to appear in the metadata. The wait ends when either of
 * two timeouts expires: a short one that counts from a broker's first response, or a longer one that counts from the
 * start of the wait. Does no I/O.
 */
public final class ClientMetadataWaitDeadline {
    /** The interval of checks until a broker answers. */
    private static final long CHECK_INTERVAL_MS = 500;

    private static final long NOT_ANSWERED = -1;

    private final long timeoutMs;
    private final long endMs;
    private long answeredMs = NOT_ANSWERED;

    /**
     * Starts the wait.
     *
     * @param timeoutMs the timeout from a broker's first response
     * @param timeoutMsMax the total timeout
     */
    public ClientMetadataWaitDeadline(long timeoutMs, long timeoutMsMax, long nowMs) {
        this.timeoutMs = timeoutMs;
        this.endMs = nowMs + timeoutMsMax;
    }

    /** Returns the delay until the next check, or 0 or less after the deadline. */
    public long leftMs(boolean isAnswered, long nowMs) {
        if (!isAnswered) {
            answeredMs = NOT_ANSWERED;
            return Math.min(CHECK_INTERVAL_MS, endMs - nowMs);
        }
        if (answeredMs == NOT_ANSWERED) {
            answeredMs = nowMs;
        }
        return Math.min(answeredMs + timeoutMs, endMs) - nowMs;
    }
}
