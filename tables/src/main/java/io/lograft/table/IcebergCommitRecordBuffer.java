package io.lograft.table;

import io.lograft.client.ConsumerRecord;
import io.lograft.record.RecordHeader;
import io.lograft.table.decode.IcebergTimestamps;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * Buffers the records of one Iceberg commit, grouped by the day of their timestamps. Each day needs its own Parquet
 * file, an open file takes megabytes of memory, and a commit may span many days. So the records wait here, and are then
 * written one day at a time.
 */
final class IcebergCommitRecordBuffer {
    private static final long DAY_MS = 86_400_000;

    /** The estimated object overhead of a record, a header or a day. */
    private static final int OBJECT_BYTES = 96;

    /** Each day is a file at least, whose description stays in memory until the commit. */
    private static final int DAYS_MAX = 1_000;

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
        static Entry of(ConsumerRecord record) {
            return new Entry(
                    record.partition(),
                    record.offset(),
                    record.leaderEpoch(),
                    record.timestampMs(),
                    record.key(),
                    record.value(),
                    record.headers());
        }

        boolean hasTimestamp() {
            return timestampMs != -1 && IcebergTimestamps.fits(timestampMs, 1_000);
        }
    }

    private final NavigableMap<Integer, Deque<Entry>> byDay =
            new TreeMap<>(Comparator.nullsFirst(Comparator.<Integer>naturalOrder()));
    private long sizeBytes;

    void add(Entry record) {
        Integer day = record.hasTimestamp() ? (int) Math.floorDiv(record.timestampMs(), DAY_MS) : null;
        byDay.computeIfAbsent(day, first -> new ArrayDeque<>()).add(record);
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

    boolean hasTooManyDays() {
        return byDay.size() >= DAYS_MAX;
    }

    /**
     * Returns the records by day, which is null without a timestamp. Remove them as they are written, to free their
     * memory.
     */
    NavigableMap<Integer, Deque<Entry>> byDay() {
        return byDay;
    }
}
