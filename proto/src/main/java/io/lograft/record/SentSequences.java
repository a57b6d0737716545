package io.lograft.record;

/**
 * The sequences of a batch that travel beside its header, which has room for one sequence and a count only. Pure.
 *
 * @param first sequence of the batch's first record, 0 where the header's base sequence is it
 * @param previous the sequence that the producer sent to the partition before this batch, 0 for none
 * @param isOldestPending a producer without a name has gone back to this batch, so no earlier one is still to be
 *     written
 */
public record SentSequences(long first, long previous, boolean isOldestPending) {
    /** For producers without a name, and clients that send no sequences. */
    public static final SentSequences NONE = new SentSequences(0, 0);

    public static final SentSequences OLDEST_PENDING = new SentSequences(0, 0, true);

    /** The sequences from a producer with a name. */
    public SentSequences(long first, long previous) {
        this(first, previous, false);
    }
}
