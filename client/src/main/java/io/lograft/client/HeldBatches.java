package io.lograft.client;

/**
 * A consumer's use of its {@link ReadMemory}. A batch that was read to its end stays in memory for as long as records
 * of the current poll point into it. Owned by: the consumer's thread.
 */
final class HeldBatches {
    /** A poll ends once its records keep so much in memory. */
    private static final long POLL_BYTES_MAX = 4 << 20;

    private final ReadMemory memory;
    private long finishedBytes;

    HeldBatches(ReadMemory memory) {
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

    /** Only records that were read already need these bytes from now on. */
    void finished(long bytes) {
        finishedBytes += bytes;
    }

    boolean isPollFull() {
        return finishedBytes >= POLL_BYTES_MAX && isBounded();
    }

    /** No record that was read so far is needed any more. */
    void releaseFinished() {
        if (finishedBytes > 0) {
            memory.release(finishedBytes);
            finishedBytes = 0;
        }
    }
}
