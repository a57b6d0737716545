package io.lograft.record;

/**
 * A record for which its batch was refused.
 *
 * @param index in the batch, from 0
 * @param message one sentence with the values that matter
 */
public record RecordFault(int index, String message) {
    /** So many are named in one answer at most. Producers' batches have no more records by default. */
    public static final int NAMED_MAX = 10_000;
}
