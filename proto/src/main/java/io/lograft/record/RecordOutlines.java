package io.lograft.record;

/** Is told of each record of a batch in turn, without its content. See {@link RecordBatch#outline}. */
public interface RecordOutlines {
    /** Returns false if no more records are wanted. */
    boolean next(long offset, long timestampMs, boolean hasKey);
}
