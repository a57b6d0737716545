package io.lograft.client;

/**
 * A memory budget for a consumer's fetched and decompressed batches. It is meant for a process that runs consumers on
 * behalf of clients, as a broker does for its simple API.
 *
 * <p>If the budget refuses memory for a batch, the consumer drops what it has fetched from that batch's partition, and
 * fetches the data again in its next poll. Each poll releases the memory of the previous poll's records. When the
 * consumer closes, the owner of this budget must release the memory that is still reserved.
 *
 * <p>Implementations must be thread-safe, and must not block.
 */
public interface ReadMemory {
    /** Grants every request. */
    ReadMemory UNBOUNDED = new ReadMemory() {
        @Override
        public boolean tryTake(long bytes) {
            return true;
        }

        @Override
        public void release(long bytes) {}

        @Override
        public long bytesMax() {
            return Long.MAX_VALUE;
        }
    };

    boolean tryTake(long bytes);

    void release(long bytes);

    /** Returns the most memory that is ever granted. A poll fails with RECORD_TOO_LARGE at a batch that needs more. */
    long bytesMax();

    /** Returns how many bytes the consumer may prefetch now, given its {@link ConsumerOptions#prefetchBytes}. */
    default long prefetchBytes(long configured) {
        return configured;
    }

    /**
     * Returns true while the client on whose behalf the consumer reads accepts no more records. Descriptions of the
     * consumer group show this state.
     */
    default boolean isOutOfCredit() {
        return false;
    }
}
