package io.lograft.client.core.produce;

import io.lograft.model.Failure;

/** Receives the outcome of one record, once. Called on the client's event loop: must not block. */
public interface RecordOutcome {
    /** The sequence of a record whose producer has no name. */
    long NO_SEQUENCE = -1;

    /** The record's sequence under its producer's name. */
    default long sequence() {
        return NO_SEQUENCE;
    }

    /**
     * Number of the run that the record belongs to. In a run the producer left no sequence out, in all partitions
     * together; a batch is of one run, as its leader takes each sequence between the first and the last for written.
     */
    default long run() {
        return 0;
    }

    /** False where the client set the record's timestamp, so that a wrong clock is to blame for one that is refused. */
    default boolean hasOwnTime() {
        return true;
    }

    /** The record was acknowledged; {@code index} is its place within the batch. */
    void acknowledged(BatchAck ack, int index);

    /** The record was not acknowledged; it may have been written all the same where the outcome is unknown. */
    void failed(Failure failure);
}
