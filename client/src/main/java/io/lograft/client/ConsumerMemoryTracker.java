package io.lograft.client;

/**
 * Charges an SDK consumer's fetched batches to its memory budget, {@link ReadMemory}. A fully decoded batch stays in
 * memory while records of the current poll refer to it. Owned by: the consumer's thread.
 */
final class ConsumerMemoryTracker {
    /** A poll ends once its records keep so much in memory. */
    private static final long POLL_BYTES_MAX = 4 << 20;

    private final ReadMemory memory;
    private long finishedBytes;

    ConsumerMemoryTracker(ReadMemory memory) {
        this.memory = memory;
    }

    @SuppressWarnings("ReferenceEquality") // the one instance for which nothing needs to be measured
    boolean isBounded() {
        return memory != ReadMemory.UNBOUNDED;
    }

    long bytesMax() {
        return memory.bytesMax();
    }

    boolean tryTake(long bytes) {
        return memory.tryTake(bytes);
    }

    /** Marks these bytes as needed only by records that are already decoded. */
    void finished(long bytes) {
        finishedBytes += bytes;
    }

    boolean isPollFull() {
        return finishedBytes >= POLL_BYTES_MAX && isBounded();
    }

    /** Releases the finished bytes. Call it when the records decoded so far are no longer needed. */
    void releaseFinished() {
        if (finishedBytes > 0) {
            memory.release(finishedBytes);
            finishedBytes = 0;
        }
    }
}
