package io.lograft.client.core.produce;

import io.lograft.model.Failure;

/**
 * The producer's internal callback for one record. It receives the acknowledgement or the failure exactly once. For a
 * named producer, which deduplicates across its own restarts, it also carries the record's sequence number. It is
 * called on the client's event loop, so it must not block.
 */
public interface ProducedRecordCallback {
    /** The sequence of a record whose producer has no name. */
    long NO_SEQUENCE = -1;

    /** The record's sequence under its producer's name. */
    default long sequence() {
        return NO_SEQUENCE;
    }

    /**
     * Returns the id of the record's sequence range, within which the producer skipped no sequence across all
     * partitions. A batch stays in one range, because its leader treats every sequence from its first to its last as
     * written.
     */
    default long sequenceRangeId() {
        return 0;
    }

    /**
     * Returns true if the application set the timestamp. Otherwise a rejected timestamp means that a clock is wrong.
     */
    default boolean hasExplicitTimestamp() {
        return true;
    }

    /** The record was acknowledged; {@code index} is its place within the batch. */
    void acknowledged(ProducerBatchAck ack, int index);

    /** Reports that the record failed. It may still have been written if the outcome is unknown. */
    void failed(Failure failure);
}
