package io.lograft.client.core;

/**
 * How long to wait for something that metadata may show: one timeout counts from a broker's first answer, since nothing
 * is known before, and a longer one limits the whole wait. Pure.
 */
public final class MetadataDeadline {
    /** The interval of checks until a broker answers. */
    private static final long LOOK_EVERY_MS = 500;

    private static final long NOT_ANSWERED = -1;

    private final long timeoutMs;
    private final long endMs;
    private long answeredMs = NOT_ANSWERED;

    /**
     * Begins to wait.
     *
     * @param timeoutMs with a broker that answers
     * @param timeoutMsMax in all
     */
    public MetadataDeadline(long timeoutMs, long timeoutMsMax, long nowMs) {
        this.timeoutMs = timeoutMs;
        this.endMs = nowMs + timeoutMsMax;
    }

    /** How long to wait before looking again; 0 or less where it has been long enough. */
    public long leftMs(boolean isAnswered, long nowMs) {
        if (!isAnswered) {
            answeredMs = NOT_ANSWERED;
            return Math.min(LOOK_EVERY_MS, endMs - nowMs);
        }
        if (answeredMs == NOT_ANSWERED) {
            answeredMs = nowMs;
        }
        return Math.min(answeredMs + timeoutMs, endMs) - nowMs;
    }
}
