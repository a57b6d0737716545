package io.lograft.broker.budget;

/**
 * The kinds of broker memory that clients can fill, each with its budget. The budgets fit in the JVM's memory even if
 * all are full at once. The heap and the off-heap network buffers are budgeted as two areas of equal size, because the
 * JVM allows as much direct memory as heap.
 *
 * <p>Each category has a size for the smallest supported heap, plus a percentage of any heap beyond that. In the
 * smallest heap, most of the memory goes to the categories that must hold the largest request or batch.
 */
public enum MemoryBudgetCategory {
    /** One user's share takes a decompressed batch of 64 MiB. */
    READING(Area.HEAP, 92, 10),
    /** One user's share takes the 24 MiB of requests that a quota may hold back and then release at once. */
    QUEUED_REQUESTS(Area.HEAP, 36, 8),
    OPEN_CALLS(Area.HEAP, 12, 5),
    KAFKA_REQUESTS(Area.HEAP, 52, 12),
    PRODUCE_APPENDED(Area.HEAP, 10, 4),
    PRODUCE_WAITING(Area.HEAP, 16, 10),
    LOG_TAILS(Area.HEAP, 4, 11),
    /** The smallest heap has nothing left for them, so there queues take their minimum from the broker's own part. */
    QUEUES(Area.HEAP, 0, 9),
    /** Like queues, mirrors and the two uses of remote storage have a minimum outside this table. */
    REMOTE_CACHE(Area.HEAP, 0, 5),
    REMOTE_UPLOADS(Area.HEAP, 0, 5),
    MIRRORS(Area.HEAP, 0, 4),
    /** The parsed schemas of topics with validation. They have a minimum outside this table too. */
    PARSED_SCHEMAS(Area.HEAP, 0, 3),

    HTTP_RESPONSES(Area.HEAP, 2, 1),

    /** One user's share takes a record of 64 MiB. */
    RESPONSES(Area.BUFFERS, 90, 15),
    ORDINARY_REQUESTS(Area.BUFFERS, 40, 17),
    /**
     * Memory for the bytes that streams on high-latency links may receive beyond their initial flow-control windows.
     */
    GROWN_WINDOWS(Area.BUFFERS, 0, 8),
    /** One user's share takes a gRPC request of 16 MiB. */
    LARGE_REQUESTS(Area.BUFFERS, 24, 8),
    LARGE_FRAMES(Area.BUFFERS, 4, 5),
    KAFKA_FETCHES(Area.BUFFERS, 26, 15),
    /** The batches that consumers have read from files lately. It has a minimum outside this table. */
    READ_CACHE(Area.BUFFERS, 0, 5),
    FETCHES_OF_BROKERS(Area.BUFFERS, 12, 6),
    RELAYED_RESPONSES(Area.BUFFERS, 12, 6),
    UNVERIFIED_BROKERS(Area.BUFFERS, 32, 8);

    static final long SMALLEST_HEAP_BYTES = 256 << 20;

    enum Area {
        HEAP,
        BUFFERS
    }

    private final Area area;
    private final int mibInSmallest;
    private final int percentOfRest;

    MemoryBudgetCategory(Area area, int mibInSmallest, int percentOfRest) {
        this.area = area;
        this.mibInSmallest = mibInSmallest;
        this.percentOfRest = percentOfRest;
    }

    Area area() {
        return area;
    }

    public long bytesOf(long heapBytes) {
        long first = Math.min(heapBytes, SMALLEST_HEAP_BYTES);
        return first * mibInSmallest / (SMALLEST_HEAP_BYTES >> 20) + (heapBytes - first) / 100 * percentOfRest;
    }

    public long bytesOfThisProcess() {
        return bytesOf(Runtime.getRuntime().maxMemory());
    }
}
