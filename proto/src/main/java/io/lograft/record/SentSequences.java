package io.lograft.record;

/**
 * The producer sequence information that is sent along with a batch, because the batch header holds only one sequence
 * and a count. It mainly serves named producers, which use a fixed name to avoid duplicates across their restarts. Does
 * no I/O.
 *
 * @param first the sequence of the first record; 0 if it is the header's base sequence
 * @param previous the sequence that the producer sent to the partition before this batch, 0 for none
 * @param isOldestPending true if an ordinary idempotent producer is resending, and this is its oldest unacknowledged
 *     batch
 * @param idOfName the producer id that a named producer sent, if the broker has replaced it with a per-user id
 *     ({@link NamedProducerId#ofUser}); otherwise 0
 * @param hasEpochPerTransaction whether each transaction of the producer has an epoch of its own, and so begins at
 *     sequence 0
 */
public record SentSequences(
        long first, long previous, boolean isOldestPending, long idOfName, boolean hasEpochPerTransaction) {
    /** For producers without a name, and clients that send no sequences. */
    public static final SentSequences NONE = new SentSequences(0, 0, false, 0, false);

    public static final SentSequences OLDEST_PENDING = new SentSequences(0, 0, true, 0, false);

    /** For the batches of a transaction in Kafka's flow V2. */
    public static final SentSequences EPOCH_PER_TRANSACTION = new SentSequences(0, 0, false, 0, true);

    /** Creates the sequences of a named producer's batch. */
    public static SentSequences ofNamedProducer(long first, long previous) {
        return new SentSequences(first, previous, false, 0, false);
    }

    /**
     * Returns a copy that records the producer id which the client sent, before the broker replaced it with the
     * per-user id.
     */
    public SentSequences sentAs(long producerId) {
        return new SentSequences(first, previous, isOldestPending, producerId, hasEpochPerTransaction);
    }
}
