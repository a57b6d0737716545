package io.lograft.broker.queue;

/**
 * A queue worker's acknowledgement for an inclusive range of offsets. It accepts, retries or rejects the records,
 * renews the worker's lock on them, or gives them back without counting a delivery attempt.
 *
 * @param pauseMs the backoff before a retry; {@link #BY_POLICY} for the queue's configured backoff
 * @param reason the text to attach to a record that this acknowledgement sends to the dead-letter topic; may be empty
 */
public record QueueSettlement(long first, long last, Kind kind, long pauseMs, String reason) {
    public static final long BY_POLICY = -1;

    public enum Kind {
        /** The record is done. */
        ACCEPT,
        /** The attempt failed. The record is delivered again, unless that was its last attempt. */
        RETRY,
        /** The record is dead at once. */
        REJECT,
        /** The lease starts again. */
        RENEW,
        /** The worker has not begun the record, so no attempt is counted. */
        UNTRIED
    }
}
