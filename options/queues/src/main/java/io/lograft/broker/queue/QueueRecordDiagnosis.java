package io.lograft.broker.queue;

import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * Describes an unfinished record of a queue for operators: why it is not being delivered, and how many records it
 * blocks.
 *
 * @param key cut to {@link #KEY_BYTES_MAX}; empty if the record has none, or cannot be read now
 * @param attempts the number of failed delivery attempts
 * @param member the member that holds the record's lease; empty if the record is not leased
 * @param sinceMs when the record was delivered, since the Unix epoch; 0 if the record is not leased
 * @param untilMs when the lease ends or the record is due, since the Unix epoch; else 0
 * @param behind how many later records of its key wait for it
 * @param reason the reason for its last failure, if this leader knows it
 */
public record QueueRecordDiagnosis(
        long offset,
        Optional<ByteBuffer> key,
        Cause cause,
        int attempts,
        String member,
        long sinceMs,
        long untilMs,
        long behind,
        String reason) {
    public static final int KEY_BYTES_MAX = 1024;

    public enum Cause {
        /** No worker has asked for it. */
        READY,
        LEASED,
        /** It pauses before a retry. */
        WAITING,
        DELAYED,
        /** Its dead letter is not written yet. */
        DYING
    }
}
