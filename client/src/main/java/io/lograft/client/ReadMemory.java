package io.lograft.client;

/**
 * Bounds the batches that a consumer holds, fetched or decompressed; for a process that runs consumers for others, as a
 * broker does for its simple API. If memory is refused, the consumer drops what it has fetched of that partition and
 * fetches it again in its next poll. Memory of the records that a poll returns is released by the next poll; what is
 * held when the consumer is closed is left to the owner of this object.
 *
 * <p>Called by several threads; must not block.
 */
public interface ReadMemory {
    /** Refuses nothing. */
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

    /** The most that is ever granted. A poll fails with RECORD_TOO_LARGE at a batch that needs more. */
    long bytesMax();

    /** How much the consumer may fetch ahead now, given its {@link ConsumerOptions#prefetchBytes}. */
    default long prefetchBytes(long configured) {
        return configured;
    }

    /** True while the client for whom the consumer reads takes no more records. Descriptions of the group show it. */
    default boolean isOutOfCredit() {
        return false;
    }
}
