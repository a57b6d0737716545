package io.lograft.record;

/**
 * A visitor that receives each record's offset and timestamp, and whether it has a key. See
 * {@link RecordBatch#outline}.
 */
public interface RecordOutlines {
    /** Returns false if no more records are wanted. */
    boolean next(long offset, long timestampMs, boolean hasKey);
}
