package io.lograft.client.core.produce;

import io.lograft.model.ErrorCode;
import java.util.List;

/**
 * What differs between the kinds of producer in a {@link PartitionSender}: the sequences of a batch, and what a refused
 * or failed batch means for the others. The default methods are the rules of a plain producer, and each other kind
 * overrides those that differ. Owned by: client loop.
 *
 * <pre>
 * kind           sequences come from        in flight             after a failed batch
 * plain          (none)                     one                   later records are sent
 * idempotent     the policy                 several               later records are sent, without a sequence gap
 * transactional  the policy                 several               all records fail until the next transaction
 * named          the application's records  several, if all new   all records fail, unless the batch was invalid
 * </pre>
 */
interface SendPolicy {

    /** What happens to later records after a batch has failed that does not {@linkplain #failsAlone fail alone}. */
    enum AfterFailure {
        /** The records that the sender has not taken yet are sent. */
        CONTINUE,
        /** They fail until the next transaction begins. */
        FAIL_TRANSACTION,
        /** They fail for good, with the sequence from which the application must resend. */
        STOP
    }

    /** A producer without sequences. A retry may write a batch twice, and keeps the order only with one in flight. */
    final class Plain implements SendPolicy {}

    /** Returns the first policy of a sender. A transactional producer counts as idempotent until it has an identity. */
    static SendPolicy of(PartitionSenderConfig config) {
        if (config.isNamed()) {
            return new NamedSendPolicy();
        }
        return config.isIdempotent() ? new IdempotentSendPolicy(config.inFlightMax(), null) : new Plain();
    }

    // ---- sending

    /** Returns the policy that continues under this identity. */
    default SendPolicy withIdentity(ProducerIdentity identity) {
        return this;
    }

    /** Returns true if nothing can be sent until an identity is granted, and requests one if that is not done yet. */
    default boolean awaitIdentity(List<PartitionSenderEffect> effects) {
        return false;
    }

    /** Returns how many batches may be in flight, apart from those that {@link #isPipelining} allows. */
    default int inFlightMax() {
        return 1;
    }

    /** Returns true if full batches may follow those in flight, up to the configured limit. */
    default boolean isPipelining() {
        return false;
    }

    /** Sets the sequences of a batch that is about to be sent or resent. */
    default void assignSequences(ProducerBatch batch) {}

    /** Records an acknowledgement. {@code remainingCount} batches are still unacknowledged. */
    default void acknowledged(ProducerBatch batch, ProducerBatchAck ack, int remainingCount) {}

    /** Records that all unacknowledged batches will be resent. */
    default void resending() {}

    // ---- refusals

    /**
     * Returns true if the halves of a refused batch may be accepted. That includes a batch of which only some records
     * are invalid, because in the simple API the others may be another client's.
     */
    default boolean isFixedBySplitting(ProducerBatch batch, ErrorCode code, int blamedCount) {
        boolean hasValidRecords = blamedCount > 0 && blamedCount < batch.recordCount();
        // An earlier copy may be written, and the leader recognizes only the whole batch as its duplicate.
        return !batch.isUncertain() && (code == ErrorCode.RECORD_TOO_LARGE || hasValidRecords);
    }

    /** Returns true if a refused batch may be resent at once, after {@link #restartSequences}. */
    default boolean isFixedByRestart(ProducerBatch batch, ErrorCode code, boolean isOldest) {
        boolean isSequenceError = code == ErrorCode.OUT_OF_ORDER_SEQUENCE || code == ErrorCode.UNKNOWN_PRODUCER;
        // With other sequences, the leader would not recognize the duplicate of this batch or of an earlier one.
        return isSequenceError && isOldest && !batch.isUncertain();
    }

    /** Makes this batch the first of a producer that the leader does not know. */
    default void restartSequences(ProducerBatch batch) {}

    // ---- failures

    /** Returns true if the other unacknowledged batches can still be written after this one has failed. */
    default boolean failsAlone(ProducerBatch batch, ErrorCode code) {
        // If this batch was written, those behind it may be too, and would be written again with other sequences.
        return !batch.isUncertain();
    }

    /** Records that a batch has failed alone. {@code isNewest} is true if no batch was taken after it. */
    default void failedAlone(ProducerBatch batch, boolean isNewest) {}

    /** Records that all unacknowledged batches have failed. */
    default void failedAll() {}

    default AfterFailure afterFailure() {
        return AfterFailure.CONTINUE;
    }
}
