package io.lograft.broker.queue.partition;

import io.lograft.broker.queue.QueueClockReading;
import io.lograft.broker.queue.QueueLeaseHolder;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Tracks which worker has leased which records of a queue partition, and until when. Records that were acquired or
 * renewed together share one lease.
 */
final class QueueLeaseTracker {
    private final NavigableSet<Lease> byEnd = new TreeSet<>(
            Comparator.<Lease>comparingLong(lease -> lease.endMs).thenComparingLong(lease -> lease.number));
    private long lastNumber;

    static final class Lease {
        final QueueLeaseHolder holder;
        final long sinceWallMs;
        final long endMs;
        private final long number;

        /** All records ever added, including those that have left this lease. */
        private final List<OpenQueueRecord> records = new ArrayList<>();

        private int heldCount;

        private Lease(QueueLeaseHolder holder, long sinceWallMs, long endMs, long number) {
            this.holder = holder;
            this.sinceWallMs = sinceWallMs;
            this.endMs = endMs;
            this.number = number;
        }

        /** How many records the lease began with. */
        int size() {
            return records.size();
        }
    }

    Lease begin(QueueLeaseHolder holder, int leaseMs, QueueClockReading time) {
        return new Lease(holder, time.wallMs(), time.nowMs() + leaseMs, ++lastNumber);
    }

    /** A lease that continues an earlier one, and so counts from the same delivery. */
    Lease renewal(Lease earlier, QueueLeaseHolder holder, int leaseMs, QueueClockReading time) {
        return new Lease(holder, earlier.sinceWallMs, time.nowMs() + leaseMs, ++lastNumber);
    }

    /** Moves the record into this lease. */
    void add(Lease lease, OpenQueueRecord record) {
        drop(record);
        record.lease = lease;
        lease.records.add(record);
        if (lease.heldCount++ == 0) {
            byEnd.add(lease);
        }
    }

    void drop(OpenQueueRecord record) {
        if (record.lease != null && --record.lease.heldCount == 0) {
            byEnd.remove(record.lease);
        }
        record.lease = null;
    }

    /** Returns when the next lease expires, or Long.MAX_VALUE if nothing is leased. */
    long nextEndMs() {
        return byEnd.isEmpty() ? Long.MAX_VALUE : byEnd.first().endMs;
    }

    /** The records whose leases have ended, by offset. */
    List<OpenQueueRecord> ended(long nowMs) {
        return recordsOf(byEnd.stream().takeWhile(lease -> lease.endMs <= nowMs));
    }

    List<OpenQueueRecord> heldBy(QueueLeaseHolder holder) {
        return recordsOf(byEnd.stream().filter(lease -> lease.holder.equals(holder)));
    }

    private static List<OpenQueueRecord> recordsOf(Stream<Lease> leases) {
        return leases.flatMap(lease -> lease.records.stream().filter(record -> record.lease == lease))
                .sorted(OpenQueueRecord.BY_OFFSET)
                .toList();
    }
}
