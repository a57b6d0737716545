package io.lograft.broker.queue.partition;

import java.util.Comparator;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Orders a queue partition's records that are delayed, or back off before a retry, by due time. */
final class Timetable {
    private final NavigableSet<OpenRecord> records = new TreeSet<>(
            Comparator.<OpenRecord>comparingLong(record -> record.dueMs).thenComparing(OpenRecord.BY_OFFSET));

    void add(OpenRecord record) {
        records.add(record);
    }

    void remove(OpenRecord record) {
        records.remove(record);
    }

    /** Returns the earliest due time, or Long.MAX_VALUE if no record waits. */
    long nextDueMs() {
        return records.isEmpty() ? Long.MAX_VALUE : records.first().dueMs;
    }

    OpenRecord first() {
        return records.first();
    }

    /** The records whose time has come, the earliest first. */
    Stream<OpenRecord> due(long wallMs) {
        return records.stream().takeWhile(record -> record.dueMs <= wallMs);
    }
}
