package io.lograft.record;

/**
 * The sequences of a batch that travel beside its header, which has room for one sequence and a count only. Pure.
 *
 * @param first sequence of the batch's first record, 0 where the header's base sequence is it
 * @param previous the sequence that the producer sent to the partition before this batch, 0 for none
 * @param isOldestPending a producer without a name has gone back to this batch, so no earlier one is still to be
 *     written
 * @param idOfName the producer id that the client sent, if the broker has replaced it by {@link NamedProducerId#ofUser};
 *     else 0
 * @param hasEpochPerTransaction each transaction of the producer has an epoch of its own, and so begins at sequence 0
 */
public record SentSequences(
        long first, long previous, boolean isOldestPending, long idOfName, boolean hasEpochPerTransaction) {
    /** For producers without a name, and clients that send no sequences. */
    public static final SentSequences NONE = new SentSequences(0, 0);

    public static final SentSequences OLDEST_PENDING = new SentSequences(0, 0, true);

    /** For the batches of a transaction in Kafka's flow V2. */
    public static final SentSequences EPOCH_PER_TRANSACTION = new SentSequences(0, 0, false, 0, true);

    public SentSequences(long first, long previous, boolean isOldestPending, long idOfName) {
        this(first, previous, isOldestPending, idOfName, false);
    }

    /** The sequences from a producer with a name. */
    public SentSequences(long first, long previous) {
        this(first, previous, false);
    }

    public SentSequences(long first, long previous, boolean isOldestPending) {
        this(first, previous, isOldestPending, 0);
    }

    /** The same for a batch that was sent with this producer id, and has its user's now. */
    public SentSequences sentAs(long producerId) {
        return new SentSequences(first, previous, isOldestPending, producerId, hasEpochPerTransaction);
    }
}
