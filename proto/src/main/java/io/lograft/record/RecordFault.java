package io.lograft.record;

/**
 * Identifies an invalid record that caused its batch to be rejected.
 *
 * @param index in the batch, from 0
 * @param message one sentence with the values that matter
 */
public record RecordFault(int index, String message) {
    /** The maximum number of record errors in one response. By default, producers' batches have no more records. */
    public static final int NAMED_MAX = 10_000;
}
