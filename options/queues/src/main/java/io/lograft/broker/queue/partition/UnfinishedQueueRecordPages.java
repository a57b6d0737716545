package io.lograft.broker.queue.partition;

import io.lograft.broker.queue.UnfinishedQueueRecords;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/** Converts between the pages of a queue's stored state and its {@link UnfinishedQueueRecords}. Pure. */
public final class UnfinishedQueueRecordPages {
    private UnfinishedQueueRecordPages() {}

    /** Reads only as many of the ascending pages as it needs. Throws as {@link QueueStateHeader#decode} does. */
    public static UnfinishedQueueRecords read(
            QueueStateHeader head, Iterator<Map.Entry<Long, ByteBuffer>> pages, int entriesMax) {
        List<UnfinishedQueueRecords.Entry> entries = new ArrayList<>();
        long next = head.next();
        while (pages.hasNext() && entries.size() <= entriesMax && next == head.next()) {
            Map.Entry<Long, ByteBuffer> stored = pages.next();
            DecodedQueueStatePage page = DecodedQueueStatePage.decode(stored.getKey(), stored.getValue());
            page.records()
                    .forEach(record -> entries.add(UnfinishedQueueRecords.Entry.of(
                            record.offset(), record.keyHash(), record.attempts(), record.dueMs())));
            // The records of a key that is behind are only counted, so any record from there on may be one of them.
            for (DecodedQueueStatePage.StoredKey key : page.keysBehind()) {
                next = Math.min(next, key.fromOffset());
            }
        }
        return UnfinishedQueueRecords.of(entries, next, entriesMax);
    }

    /** Returns the pages in which the single records are open, by their numbers. */
    public static SortedMap<Long, byte[]> write(UnfinishedQueueRecords unfinished) {
        QueueRecordStateTracker records = new QueueRecordStateTracker(new QueueDirtyPageTracker(), 0, 0);
        SortedMap<Long, byte[]> pages = new TreeMap<>();
        List<UnfinishedQueueRecords.Entry> entries = unfinished.entries();
        entries.forEach(entry -> records.open(entry.offset(), entry.keyHash(), entry.dueMs(), 0));
        entries.forEach(entry -> pages.computeIfAbsent(
                OpenQueueRecordPage.numberOf(entry.offset()), number -> QueueStatePageCodec.encode(number, records)));
        return pages;
    }
}
