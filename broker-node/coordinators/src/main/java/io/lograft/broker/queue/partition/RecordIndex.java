package io.lograft.broker.queue.partition;

import java.util.function.Consumer;

/** Finds the open records of a partition, for those who may not change their states. */
sealed interface RecordIndex permits OpenRecords {
    int count(OpenRecord.State state);

    /** Null if the page has no open record. */
    OpenPage page(long number);

    /** The first open record at the offset or later, or null. */
    OpenRecord from(long offset);

    /** The same among the ready records. */
    OpenRecord readyFrom(long offset);

    boolean isOpen(long offset);

    /** Visits the records in order. The visitor may finish the record that it is given. */
    void forEach(Consumer<OpenRecord> visitor);
}
