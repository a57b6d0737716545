package io.lograft.table;

import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Divides the heap of a table worker, the process that writes topics to Iceberg tables, among its tables, so that no
 * backlog can exhaust the heap. Thread-safe.
 */
final class TableWorkerMemoryBudget {
    private static final long ROUND_BYTES_MAX = 256 << 20;

    /** For each table that writes or merges files at the same time. */
    private static final long WRITER_HEAP_BYTES = 384 << 20;

    private final long recordBytesMax;
    private final long shareBytes;
    private final long prefetchBytes;
    private final Semaphore writers;
    private final AtomicLong recordBytes = new AtomicLong();

    TableWorkerMemoryBudget(long heapBytes, int tableCount) {
        recordBytesMax = heapBytes / 5;
        shareBytes = recordBytesMax / tableCount;
        prefetchBytes = Math.clamp(heapBytes / 16 / tableCount, 64 << 10, 16 << 20);
        writers = new Semaphore((int) Math.max(1, heapBytes / WRITER_HEAP_BYTES), true);
    }

    long prefetchBytes() {
        return prefetchBytes;
    }

    /** Accounts for buffered records. A negative number releases memory. */
    void hold(long bytes) {
        recordBytes.addAndGet(bytes);
    }

    /**
     * Returns true if a round with this many buffered bytes must end. It may exceed its share while other tables leave
     * room.
     */
    boolean isFull(long roundBytes) {
        return roundBytes >= ROUND_BYTES_MAX || (roundBytes >= shareBytes && recordBytes.get() >= recordBytesMax);
    }

    /** Hold a permit while files are in memory. */
    Semaphore writers() {
        return writers;
    }
}
