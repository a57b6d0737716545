package io.lograft.client.core.queue;

/**
 * How a queue worker settles a record: acknowledge, retry, reject, renew or release.
 *
 * @param pauseMs the backoff before the next attempt; {@link #BY_QUEUE} for the queue's default
 */
public record WorkerVerdict(Kind kind, long pauseMs, String reason) {
    public static final long BY_QUEUE = -1;
    public static final WorkerVerdict ACK = new WorkerVerdict(Kind.ACK, BY_QUEUE, "");
    public static final WorkerVerdict RENEW = new WorkerVerdict(Kind.RENEW, BY_QUEUE, "");
    public static final WorkerVerdict UNTRIED = new WorkerVerdict(Kind.UNTRIED, BY_QUEUE, "");

    /** The longest reason that brokers store. */
    private static final int REASON_CHARS_MAX = 200;

    public enum Kind {
        ACK,
        RETRY,
        REJECT,
        RENEW,
        UNTRIED
    }

    public WorkerVerdict {
        reason = reason.length() <= REASON_CHARS_MAX ? reason : reason.substring(0, REASON_CHARS_MAX);
    }
}
