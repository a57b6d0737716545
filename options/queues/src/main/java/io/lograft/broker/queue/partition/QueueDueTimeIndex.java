package io.lograft.broker.queue.partition;

import java.util.Comparator;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Orders the waiting records of a queue in one partition by the time at which they may be delivered. A record waits
 * because of a delivery delay, or a backoff before a retry.
 */
final class QueueDueTimeIndex {
    private final NavigableSet<OpenQueueRecord> records = new TreeSet<>(
            Comparator.<OpenQueueRecord>comparingLong(record -> record.dueMs).thenComparing(OpenQueueRecord.BY_OFFSET));

    void add(OpenQueueRecord record) {
        records.add(record);
    }

    void remove(OpenQueueRecord record) {
        records.remove(record);
    }

    /** Returns the earliest due time, or Long.MAX_VALUE if no record waits. */
    long nextDueMs() {
        return records.isEmpty() ? Long.MAX_VALUE : records.first().dueMs;
    }

    OpenQueueRecord first() {
        return records.first();
    }

    /** The records whose time has come, the earliest first. */
    Stream<OpenQueueRecord> due(long wallMs) {
        return records.stream().takeWhile(record -> record.dueMs <= wallMs);
    }
}
