package io.lograft.table;

import java.util.Optional;
import java.util.concurrent.Semaphore;

/**
 * Bounds the heap that the metadata of Iceberg tables take at the same time. A table is loaded only under a lease, and
 * is dropped before the lease is released. A table that is larger than the budget is loaded alone. Thread-safe.
 */
final class TableMetadataBudget {
    /** Assume this size for a table that has not been loaded yet. A day of snapshots with 100 partitions may have it. */
    static final long UNKNOWN_BYTES = 4 << 20;

    /** During a commit, the old and the new metadata are in memory as bytes, as a JSON tree and as objects. */
    private static final int HEAP_PER_BYTE = 12;

    /** A part of the budget. */
    interface Lease {
        void release();
    }

    private final int totalKib;
    private final Semaphore freeKib;

    TableMetadataBudget(long heapBytes) {
        totalKib = Math.clamp(heapBytes >> 10, 1, Integer.MAX_VALUE);
        freeKib = new Semaphore(totalKib, true);
    }

    /** Waits until a table fits whose metadata have this size as JSON. */
    Lease acquire(long metadataBytes) throws InterruptedException {
        int kib = kibOf(metadataBytes);
        freeKib.acquire(kib);
        return () -> freeKib.release(kib);
    }

    /** Returns empty if a table whose metadata have this size as JSON does not fit now. */
    Optional<Lease> tryAcquire(long metadataBytes) {
        int kib = kibOf(metadataBytes);
        return freeKib.tryAcquire(kib) ? Optional.of(() -> freeKib.release(kib)) : Optional.empty();
    }

    private int kibOf(long metadataBytes) {
        return Math.clamp((metadataBytes * HEAP_PER_BYTE) >> 10, 1, totalKib);
    }
}
