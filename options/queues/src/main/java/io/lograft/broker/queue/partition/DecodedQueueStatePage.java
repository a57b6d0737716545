package io.lograft.broker.queue.partition;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** The decoded content of one page of a queue's persisted state, for tools that display it. */
public record DecodedQueueStatePage(List<StoredRecord> records, List<StoredKey> keysBehind) {

    /**
     * An open record. {@code keyHash} is 0 if the key was not read; {@code dueMs} and the dead letter's
     * {@code sequence} are 0 if absent.
     */
    public record StoredRecord(long offset, long keyHash, int attempts, long dueMs, long sequence, String reason) {}

    /** A key's backlog in the log. {@code isCut} is true if retention may have deleted some of it. */
    public record StoredKey(long fromOffset, long keyHash, long count, boolean isCut) {}

    /** Decodes a page. Throws as {@link QueueStateHeader#decode} does. */
    public static DecodedQueueStatePage decode(long number, ByteBuffer bytes) {
        if (number < 0 || number >= OpenQueueRecordPage.numberOf(Long.MAX_VALUE)) {
            throw new IllegalArgumentException("no page has the number " + number);
        }
        QueueRecordStateTracker unfinished = new QueueRecordStateTracker(new QueueDirtyPageTracker(), 0, 0);
        QueueStatePageCodec.decode(number, bytes, unfinished);
        List<StoredRecord> records = new ArrayList<>();
        unfinished
                .records()
                .forEach(record -> records.add(new StoredRecord(
                        record.offset, record.keyHash, record.attempts, record.dueMs, record.sequence, record.reason)));
        List<StoredKey> keys = unfinished.lanes().behindIn(number).stream()
                .map(lane -> new StoredKey(lane.behindFrom, lane.keyHash, lane.behindCount, lane.isCut))
                .toList();
        return new DecodedQueueStatePage(records, keys);
    }
}
