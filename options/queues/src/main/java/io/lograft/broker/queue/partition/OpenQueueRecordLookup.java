package io.lograft.broker.queue.partition;

import java.util.function.Consumer;

/** A read-only view for finding a queue partition's open (unfinished) records. */
sealed interface OpenQueueRecordLookup permits OpenQueueRecordIndex {
    int count(OpenQueueRecord.State state);

    /** Returns the page, or null if it has no open record. */
    OpenQueueRecordPage page(long number);

    /** The first open record at the offset or later, or null. */
    OpenQueueRecord from(long offset);

    /** Returns the first ready record at or after the offset, or null. */
    OpenQueueRecord readyFrom(long offset);

    boolean isOpen(long offset);

    /** Visits the records in order. The visitor may finish the record that it is given. */
    void forEach(Consumer<OpenQueueRecord> visitor);
}
