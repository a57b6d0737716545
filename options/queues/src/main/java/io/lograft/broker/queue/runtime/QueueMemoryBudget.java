package io.lograft.broker.queue.runtime;

import java.util.concurrent.atomic.AtomicLong;

/** Limits the heap that all queues of a broker use for unfinished records and cached batches. Thread-safe. */
final class QueueMemoryBudget {
    /** The estimated size of an open record, with its share of the page, key and due-time indexes. */
    private static final int RECORD_BYTES = 160;

    /** A partition may always have so many open records, so that one queue cannot stop the others. */
    private static final int RECORDS_MIN = 4096;

    private final long recordsMax;
    private final long cachedBytesMax;
    private final AtomicLong recordCount = new AtomicLong();
    private final AtomicLong cachedBytes = new AtomicLong();

    QueueMemoryBudget(long bytesMax) {
        cachedBytesMax = bytesMax / 8;
        recordsMax = (bytesMax - cachedBytesMax) / RECORD_BYTES;
    }

    /** Notes a partition's new number of open records, and returns how many it may have. */
    long countRecords(int before, int now) {
        return Math.max(RECORDS_MIN, now + recordsMax - recordCount.addAndGet(now - (long) before));
    }

    void countCached(long changeBytes) {
        cachedBytes.addAndGet(changeBytes);
    }

    long usedBytes() {
        return recordCount.get() * RECORD_BYTES + cachedBytes.get();
    }

    boolean isCacheFull() {
        return cachedBytes.get() > cachedBytesMax;
    }
}
