package io.lograft.broker.queue.partition;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;

/** What a page of a queue's stored state says, for tools that show it. */
public record StoredPage(List<StoredRecord> records, List<StoredKey> keysBehind) {

    /** {@code keyHash} is 0 if the key was not read; {@code dueMs} and the dead letter's {@code sequence} if it has none. */
    public record StoredRecord(long offset, long keyHash, int attempts, long dueMs, long sequence, String reason) {}

    /** {@code isCut} is true if retention may have deleted some of its records. */
    public record StoredKey(long fromOffset, long keyHash, long count, boolean isCut) {}

    /** No record of this page is unfinished below this offset. */
    public long firstOffset() {
        return LongStream.concat(
                        records.stream().mapToLong(StoredRecord::offset),
                        keysBehind.stream().mapToLong(StoredKey::fromOffset))
                .min()
                .orElse(Long.MAX_VALUE);
    }

    /** Throws as {@link QueueHead#decode} does. */
    public static StoredPage decode(long number, ByteBuffer bytes) {
        if (number < 0 || number >= OpenPage.numberOf(Long.MAX_VALUE)) {
            throw new IllegalArgumentException("no page has the number " + number);
        }
        Unfinished unfinished = new Unfinished(new UnstoredChanges(), 0, 0);
        PageCodec.decode(number, bytes, unfinished);
        List<StoredRecord> records = new ArrayList<>();
        unfinished
                .records()
                .forEach(record -> records.add(new StoredRecord(
                        record.offset, record.keyHash, record.attempts, record.dueMs, record.sequence, record.reason)));
        List<StoredKey> keys = unfinished.lanes().behindIn(number).stream()
                .map(lane -> new StoredKey(lane.behindFrom, lane.keyHash, lane.behindCount, lane.isCut))
                .toList();
        return new StoredPage(records, keys);
    }
}
