package io.lograft.table;

import io.lograft.client.ConsumerRecord;
import io.lograft.record.RecordHeader;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/** Buffers the records of one Iceberg commit, which are decoded only when they are written. */
final class IcebergCommitRecordBuffer {
    /** The estimated object overhead of a record or a header. */
    private static final int OBJECT_BYTES = 96;

    /** Many readers fail for a whole table if one timestamp lies outside the years 1 to 9999. */
    private static final long TIMESTAMP_MS_MIN =
            Instant.parse("0001-01-01T00:00:00Z").toEpochMilli();

    private static final long TIMESTAMP_MS_MAX =
            Instant.parse("9999-12-31T23:59:59.999Z").toEpochMilli();

    /** A copy of a record, which would otherwise keep its whole batch in memory. */
    @SuppressWarnings("ArrayRecordComponent") // None is compared.
    record Entry(
            int partition,
            long offset,
            int epoch,
            long timestampMs,
            byte[] key,
            byte[] value,
            List<RecordHeader> headers) {
        static Entry of(ConsumerRecord record, int epoch) {
            return new Entry(
                    record.partition(),
                    record.offset(),
                    epoch,
                    record.timestampMs(),
                    record.key(),
                    record.value(),
                    record.headers());
        }

        boolean hasTimestamp() {
            return timestampMs != -1 && timestampMs >= TIMESTAMP_MS_MIN && timestampMs <= TIMESTAMP_MS_MAX;
        }
    }

    private final Deque<Entry> records = new ArrayDeque<>();
    private long sizeBytes;
    private int addedCount;

    void add(Entry record) {
        records.add(record);
        addedCount++;
        sizeBytes += OBJECT_BYTES + sizeOf(record.key()) + sizeOf(record.value());
        for (RecordHeader header : record.headers()) {
            sizeBytes += OBJECT_BYTES + header.key().length() + sizeOf(header.value());
        }
    }

    private static long sizeOf(byte[] bytes) {
        return bytes == null ? 0 : bytes.length;
    }

    /** Returns the estimated memory of all records that were added. */
    long sizeBytes() {
        return sizeBytes;
    }

    int addedCount() {
        return addedCount;
    }

    /** Returns the records in the order of reading. Remove those that have been passed on, to free their memory. */
    Deque<Entry> records() {
        return records;
    }
}
