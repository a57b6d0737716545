package io.lograft.broker.participant;

/**
 * The producer ids of transactional producers. Such an id has bit 61 set, and holds the number of its coordinator's
 * partition of {@code __transaction_state}. So a leader finds the coordinator of any open transaction from the batch
 * alone.
 */
public final class TransactionalProducerIds {
    private static final int FLAG_BIT = 61;
    private static final int SHARD_SHIFT = 47;
    private static final int SHARD_MASK = (1 << (FLAG_BIT - SHARD_SHIFT)) - 1;

    private TransactionalProducerIds() {}

    /** The id for a producer of this shard; {@code uniqueId} is one that the metadata quorum handed out. */
    public static long of(int shard, long uniqueId) {
        if (shard < 0 || shard > SHARD_MASK || uniqueId >>> SHARD_SHIFT != 0) {
            throw new IllegalArgumentException("shard " + shard + " and id " + uniqueId + " do not fit a producer id");
        }
        return 1L << FLAG_BIT | (long) shard << SHARD_SHIFT | uniqueId;
    }

    /**
     * Returns true if the id belongs to a transactional producer. Returns false for idempotent and named producers, and
     * for the "no producer" id.
     */
    public static boolean isTransactional(long producerId) {
        return producerId >>> FLAG_BIT == 1;
    }

    public static int shardOf(long producerId) {
        return (int) (producerId >>> SHARD_SHIFT) & SHARD_MASK;
    }
}
