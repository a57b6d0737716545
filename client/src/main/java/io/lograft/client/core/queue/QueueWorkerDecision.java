package io.lograft.client.core.queue;

/**
 * What a queue worker decides to do with a delivered record: acknowledge, retry, reject or release it, or renew its
 * lease.
 *
 * @param backoffMs the backoff before the next attempt; {@link #BY_QUEUE} for the queue's default
 */
public record QueueWorkerDecision(Kind kind, long backoffMs, String reason) {
    public static final long BY_QUEUE = -1;
    public static final QueueWorkerDecision ACK = new QueueWorkerDecision(Kind.ACK, BY_QUEUE, "");
    public static final QueueWorkerDecision RENEW = new QueueWorkerDecision(Kind.RENEW, BY_QUEUE, "");
    public static final QueueWorkerDecision UNTRIED = new QueueWorkerDecision(Kind.UNTRIED, BY_QUEUE, "");

    /** The longest reason that brokers store. */
    private static final int REASON_CHARS_MAX = 200;

    public enum Kind {
        ACK,
        RETRY,
        REJECT,
        RENEW,
        UNTRIED
    }

    public QueueWorkerDecision {
        reason = reason.length() <= REASON_CHARS_MAX ? reason : reason.substring(0, REASON_CHARS_MAX);
    }
}
