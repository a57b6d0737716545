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

    private final long heapBytes;
    private final long recordBytesMax;
    private final Semaphore writers;
    private final TableMetadataBudget commitMetadata;
    private final TableMetadataBudget maintenanceMetadata;
    private final AtomicLong recordBytes = new AtomicLong();
    private volatile int tableCount = 1;

    TableWorkerMemoryBudget(long heapBytes) {
        this.heapBytes = heapBytes;
        recordBytesMax = heapBytes / 5;
        writers = new Semaphore((int) Math.max(1, heapBytes / WRITER_HEAP_BYTES), true);
        commitMetadata = new TableMetadataBudget(heapBytes / 8);
        maintenanceMetadata = new TableMetadataBudget(heapBytes / 8);
    }

    /** Sets the number of tables that this worker writes now. */
    void divideAmong(int tables) {
        tableCount = Math.max(1, tables);
    }

    /** Returns a power of two, so that it seldom changes with the number of tables. */
    long prefetchBytes() {
        return Long.highestOneBit(Math.clamp(heapBytes / 16 / tableCount, 64 << 10, 16 << 20));
    }

    /** For loading a table's position, and for its commits. */
    TableMetadataBudget commitMetadata() {
        return commitMetadata;
    }

    /** Maintenance holds a table for many requests in a row. It has a budget of its own, so that no commit waits. */
    TableMetadataBudget maintenanceMetadata() {
        return maintenanceMetadata;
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
        return roundBytes >= ROUND_BYTES_MAX
                || (roundBytes >= recordBytesMax / tableCount && recordBytes.get() >= recordBytesMax);
    }

    /** Hold a permit while files are in memory. Take it after the lease for metadata, never before. */
    Semaphore writers() {
        return writers;
    }
}
