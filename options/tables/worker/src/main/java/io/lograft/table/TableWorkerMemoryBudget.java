package io.lograft.table;

import io.lograft.client.ReadMemory;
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
    private final AtomicLong fetchedBytes = new AtomicLong();
    private final Semaphore readTurns;
    private volatile int tableCount = 1;

    TableWorkerMemoryBudget(long heapBytes) {
        this.heapBytes = heapBytes;
        recordBytesMax = heapBytes / 5;
        writers = new Semaphore((int) Math.max(1, heapBytes / WRITER_HEAP_BYTES), true);
        readTurns = new Semaphore(writers.availablePermits() + 1, true);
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

    /**
     * A table that was refused memory waits for a permit without a consumer, and holds it for one round. Take it before
     * the lease for metadata.
     */
    Semaphore readTurns() {
        return readTurns;
    }

    /** Returns the memory for one consumer. A table that has one of the {@link #readTurns} is refused nothing. */
    FetchMemory fetchMemory(boolean hasTurn) {
        return new FetchMemory(hasTurn);
    }

    /**
     * Counts the fetched and decompressed batches of one consumer. The prefetch does not bound them, because each broker
     * sends at least one batch of any size.
     */
    final class FetchMemory implements ReadMemory {
        private final boolean hasTurn;
        private long heldBytes;
        private boolean wasRefused;
        private boolean isClosed;

        private FetchMemory(boolean hasTurn) {
            this.hasTurn = hasTurn;
        }

        @Override
        public synchronized boolean tryTake(long bytes) {
            if (isClosed) {
                return false;
            }
            long excessRecordBytes = Math.max(0, recordBytes.get() - recordBytesMax);
            if (fetchedBytes.addAndGet(bytes) + excessRecordBytes > heapBytes / 8 && !hasTurn) {
                fetchedBytes.addAndGet(-bytes);
                wasRefused = true;
                return false;
            }
            heldBytes += bytes;
            return true;
        }

        @Override
        public synchronized void release(long bytes) {
            if (!isClosed) {
                heldBytes -= bytes;
                fetchedBytes.addAndGet(-bytes);
            }
        }

        @Override
        public long bytesMax() {
            return Integer.MAX_VALUE;
        }

        synchronized boolean wasRefused() {
            return wasRefused;
        }

        /** Releases what the consumer still held. */
        synchronized void close() {
            release(heldBytes);
            isClosed = true;
        }
    }

    /** Hold a permit while files are in memory. Take it after the lease for metadata, never before. */
    Semaphore writers() {
        return writers;
    }
}
