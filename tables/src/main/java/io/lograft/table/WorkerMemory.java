package io.lograft.table;

import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;

/** Shares the heap among the tables of a worker, so that it suffices for any backlog. Thread-safe. */
final class WorkerMemory {
    private static final long ROUND_BYTES_MAX = 256 << 20;

    /** For each table that writes or merges files at the same time. */
    private static final long WRITER_HEAP_BYTES = 384 << 20;

    private final long recordBytesMax;
    private final long shareBytes;
    private final long prefetchBytes;
    private final Semaphore writers;
    private final AtomicLong recordBytes = new AtomicLong();

    WorkerMemory(long heapBytes, int tableCount) {
        recordBytesMax = heapBytes / 5;
        shareBytes = recordBytesMax / tableCount;
        prefetchBytes = Math.clamp(heapBytes / 16 / tableCount, 64 << 10, 16 << 20);
        writers = new Semaphore((int) Math.max(1, heapBytes / WRITER_HEAP_BYTES), true);
    }

    long prefetchBytes() {
        return prefetchBytes;
    }

    /** Counts records that a round holds. A negative number gives them back. */
    void hold(long bytes) {
        recordBytes.addAndGet(bytes);
    }

    /** Whether a round that holds so much must end. It may use more than its share while the others leave room. */
    boolean isFull(long roundBytes) {
        return roundBytes >= ROUND_BYTES_MAX || (roundBytes >= shareBytes && recordBytes.get() >= recordBytesMax);
    }

    /** Hold a permit while files are in memory. */
    Semaphore writers() {
        return writers;
    }
}
