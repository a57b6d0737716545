package io.lograft.broker.mirror.runtime;

/** A mirror has one fetch at a time under way to each broker of its source, so the size of that fetch is its window. Pure. */
final class MirrorFetchSize {
    private static final int PARTITION_BYTES_MAX = 4 << 20;
    private static final int PARTITIONS_FILLED_MAX = 4;
    private static final int THROTTLED_BYTES_MIN = 16 << 10;
    private static final int HEAP_PARTS = 64;

    /** A fetch that takes four times as long still ends well before its timeout. */
    private static final long QUICK_MS_MAX = 4_000;

    /** Stands for the time of a fetch that has failed, or that was never sent. */
    static final long UNANSWERED = Long.MAX_VALUE;

    private MirrorFetchSize() {}

    /** {@code throttleBytesPerSecond} is 0 for none. {@code lastFetchMs} is how long the fetch before took. */
    static int of(long heapBytesPerSourceBroker, int partitionCount, long throttleBytesPerSecond, long lastFetchMs) {
        int filledCount = lastFetchMs <= QUICK_MS_MAX ? Math.min(partitionCount, PARTITIONS_FILLED_MAX) : 1;
        int bytes = Math.clamp(
                heapBytesPerSourceBroker / HEAP_PARTS, PARTITION_BYTES_MAX, PARTITION_BYTES_MAX * filledCount);
        return throttleBytesPerSecond > 0 ? Math.clamp(throttleBytesPerSecond / 4, THROTTLED_BYTES_MIN, bytes) : bytes;
    }
}
