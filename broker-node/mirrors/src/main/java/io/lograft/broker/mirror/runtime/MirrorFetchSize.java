package io.lograft.broker.mirror.runtime;

/** A mirror has one fetch at a time under way to each broker of its source, so the size of that fetch is its window. Pure. */
final class MirrorFetchSize {
    private static final int PARTITION_BYTES_MAX = 4 << 20;
    private static final int PARTITIONS_FILLED_MAX = 4;
    private static final int THROTTLED_BYTES_MIN = 16 << 10;
    private static final int HEAP_PARTS = 64;

    private MirrorFetchSize() {}

    /** {@code throttleBytesPerSecond} is 0 for none. */
    static int of(long heapBytesPerSourceBroker, int partitionCount, long throttleBytesPerSecond) {
        int bytes = Math.clamp(
                heapBytesPerSourceBroker / HEAP_PARTS,
                PARTITION_BYTES_MAX,
                PARTITION_BYTES_MAX * Math.min(partitionCount, PARTITIONS_FILLED_MAX));
        return throttleBytesPerSecond > 0 ? Math.clamp(throttleBytesPerSecond / 4, THROTTLED_BYTES_MIN, bytes) : bytes;
    }
}
