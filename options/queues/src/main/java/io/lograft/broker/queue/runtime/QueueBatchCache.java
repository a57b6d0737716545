package io.lograft.broker.queue.runtime;

import io.lograft.broker.queue.QueueRecordBatchView;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.LongConsumer;

/**
 * Caches the batches that a queue has most recently read from one partition, by offset.
 *
 * <p>Owned by: the queue's loop.
 */
final class QueueBatchCache {
    private static final int ENTRY_BYTES = 256;
    private static final int DECODED_RECORD_BYTES = 20;

    /** No record lies between {@code from} and the batch. */
    private record Entry(long from, QueueRecordBatchView batch) {
        long lastOffset() {
            return batch.header().lastOffset();
        }

        long sizeBytes() {
            return ENTRY_BYTES
                    + batch.header().sizeBytes()
                    + (long) DECODED_RECORD_BYTES * batch.header().recordCount();
        }
    }

    private final LongConsumer resized;
    private final NavigableMap<Long, Entry> byLastOffset = new TreeMap<>();

    /**
     * Entries are evicted in read order, however often they are used. The batches of a read share one buffer, so
     * keeping one for its retries would retain far more memory than is counted for it.
     */
    private final LinkedHashMap<Long, Entry> byAge = new LinkedHashMap<>();

    private long sizeBytes;

    /** Creates a cache that reports each change of its size, in bytes, to {@code resized}. */
    QueueBatchCache(LongConsumer resized) {
        this.resized = resized;
    }

    /** The first batch that ends at the offset or later, if it is known that no record lies before it. */
    Optional<QueueRecordBatchView> find(long offset) {
        Map.Entry<Long, Entry> found = byLastOffset.ceilingEntry(offset);
        if (found == null || found.getValue().from() > offset) {
            return Optional.empty();
        }
        return Optional.of(found.getValue().batch());
    }

    boolean hasBatchEndingAt(long offset) {
        return byLastOffset.containsKey(offset);
    }

    /** Keeps the batch that a read from this offset has returned. */
    void put(long readFrom, QueueRecordBatchView batch) {
        Entry entry = new Entry(Math.min(readFrom, batch.header().baseOffset()), batch);
        // Compaction joins batches. One from before that would hide the new batch from the offsets below its own.
        List.copyOf(byLastOffset
                        .subMap(entry.from(), true, entry.lastOffset(), true)
                        .values())
                .forEach(this::remove);
        byLastOffset.put(entry.lastOffset(), entry);
        byAge.putLast(entry.lastOffset(), entry);
        count(entry.sizeBytes());
    }

    void evictTo(long bytes) {
        while (sizeBytes > bytes) {
            remove(byAge.firstEntry().getValue());
        }
    }

    private void remove(Entry entry) {
        byAge.remove(entry.lastOffset());
        byLastOffset.remove(entry.lastOffset());
        count(-entry.sizeBytes());
    }

    private void count(long changeBytes) {
        sizeBytes += changeBytes;
        resized.accept(changeBytes);
    }
}
