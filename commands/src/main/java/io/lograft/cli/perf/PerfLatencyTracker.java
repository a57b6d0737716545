package io.lograft.cli.perf;

import io.lograft.cli.load.LoadTestAckStats;
import io.lograft.cli.load.LoadTestRateLimiter;
import io.lograft.client.LograftException;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.Histogram;

/**
 * Tracks the outcome and latency of each record of a {@code perf latency} run. A record is settled once it has failed,
 * or was acknowledged and then either consumed or timed out as missing.
 *
 * <p>Memory is constant. Scheduled send times follow from sequence numbers, latencies go into histograms, and record
 * states are in a fixed ring buffer. Sending must wait until the record in the next slot is settled.
 *
 * <p>Callers pass all times, from one monotonic clock. Thread-safe, but only one thread may call {@link #read}.
 */
final class PerfLatencyTracker {
    /**
     * How many records may be unsettled, at 9 bytes each. Unless records are tiny, the producer's buffer fills first,
     * so this limit does not reduce the load on a stalled cluster.
     */
    static final int UNSETTLED_MAX = 1 << 20;

    private static final int SIGNIFICANT_DIGITS = 3;
    private static final byte ACKNOWLEDGED = 1;
    private static final byte FAILED = 2;
    private static final byte ARRIVED = 4;
    private static final byte MISSING = 8;

    private final Schedule schedule;
    private final LoadTestRateLimiter pacer;
    private final PerfPayload payload = new PerfPayload();
    private final byte[] states;
    private final long[] acknowledgedNs;
    private final Tally warmUp = new Tally();
    private final Tally counted = new Tally();
    private long next;
    private long oldestUnsettled;
    private long foreign;

    /**
     * The parameters of a run.
     *
     * @param runId tells its values from those of others
     * @param startNs when its first record is due
     * @param warmUpRecords how many records at the start do not count for the latency
     * @param arrivalNsMax an acknowledged record that has not arrived after this time is missing
     */
    record Schedule(int runId, long startNs, double recordsPerSecond, long warmUpRecords, long arrivalNsMax) {}

    /** The counters of one phase: the warm-up or the measurement. */
    private static final class Tally {
        private final LoadTestAckStats acks = new LoadTestAckStats();
        private final Histogram endToEndUs = new Histogram(SIGNIFICANT_DIGITS);
        private long sent;
        private long missing;
        private long late;
        private long duplicates;

        private Outcome outcome() {
            return new Outcome(
                    sent,
                    acks.failedCount(),
                    acks.firstFailure(),
                    new Arrivals(endToEndUs.getTotalCount(), missing, late, duplicates),
                    acks.latenciesUs().copy(),
                    endToEndUs.copy());
        }
    }

    /**
     * The outcomes of some of the records.
     *
     * @param failed those that were not acknowledged, and never will be
     * @param firstFailure null where none failed
     * @param acknowledgementUs from when a record was due to its acknowledgement
     * @param endToEndUs from when a record was due to its first arrival
     */
    record Outcome(
            long sent,
            long failed,
            LograftException firstFailure,
            Arrivals arrivals,
            Histogram acknowledgementUs,
            Histogram endToEndUs) {
        long acknowledged() {
            return acknowledgementUs.getTotalCount();
        }
    }

    /**
     * Counts of the records at the reader.
     *
     * @param inTime records that arrived before they were given up; each counts once
     * @param missing acknowledged records that had not arrived when their time was over
     * @param late missing records that arrived after all
     * @param duplicates arrivals of records that had arrived before; those of a record whose place in the ring has been
     *     given to another one are among them, whatever became of it
     */
    record Arrivals(long inTime, long missing, long late, long duplicates) {}

    PerfLatencyTracker(Schedule schedule, int unsettledMax) {
        this.schedule = schedule;
        this.pacer = new LoadTestRateLimiter(schedule.startNs(), schedule.recordsPerSecond());
        this.states = new byte[unsettledMax];
        this.acknowledgedNs = new long[unsettledMax];
    }

    /** When the record with this sequence number is due, whenever it is sent. */
    long dueNs(long sequence) {
        return pacer.dueNs(sequence, schedule.startNs());
    }

    /** Returns whether the ring has a free slot for another record. */
    synchronized boolean hasRoom(long nowNs) {
        settle(nowNs);
        return next - oldestUnsettled < states.length;
    }

    /** The next record is sent; returns its sequence number. There must be room. */
    synchronized long send() {
        if (next - oldestUnsettled >= states.length) {
            throw new IllegalStateException(next - oldestUnsettled + " records are outstanding, which is the limit");
        }
        states[slot(next)] = 0;
        of(next).sent++;
        return next++;
    }

    /** Records an acknowledgement. Call it at most once for each sent record. */
    synchronized void acknowledged(long sequence, long nowNs) {
        states[slot(sequence)] |= ACKNOWLEDGED;
        acknowledgedNs[slot(sequence)] = nowNs;
        of(sequence).acks.acknowledged(dueNs(sequence), nowNs);
    }

    /**
     * Records a failed send, although the record may still arrive. Call it at most once, instead of
     * {@link #acknowledged}.
     */
    synchronized void failed(long sequence, LograftException failure) {
        states[slot(sequence)] |= FAILED;
        of(sequence).acks.failed(failure);
    }

    /** The reader got this value, null for a tombstone. A value of another run is only counted. */
    void read(ByteBuffer value, long nowNs) {
        boolean isOwn = value != null && payload.isIntact(value) && PerfPayload.runId(value) == schedule.runId();
        arrived(isOwn ? PerfPayload.sequence(value) : -1, nowNs);
    }

    private synchronized void arrived(long sequence, long nowNs) {
        if (sequence < 0 || sequence >= next) {
            foreign++;
            return;
        }
        Tally tally = of(sequence);
        int slot = slot(sequence);
        if (sequence < next - states.length || isSet(slot, ARRIVED)) {
            tally.duplicates++;
            return;
        }
        if (isOverdue(slot, nowNs)) {
            giveUp(sequence);
        }
        if (isSet(slot, MISSING)) {
            tally.late++;
        } else {
            tally.endToEndUs.recordValue(latencyUs(sequence, nowNs));
        }
        states[slot] |= ARRIVED;
    }

    /**
     * Returns whether every sent record is settled. That is so at the latest one arrival timeout after the last send
     * has completed.
     */
    synchronized boolean isSettled(long nowNs) {
        settle(nowNs);
        return oldestUnsettled == next;
    }

    private void settle(long nowNs) {
        for (; oldestUnsettled < next; oldestUnsettled++) {
            int slot = slot(oldestUnsettled);
            if (isOverdue(slot, nowNs)) {
                giveUp(oldestUnsettled);
            }
            boolean isDone = isSet(slot, ACKNOWLEDGED) && (isSet(slot, ARRIVED) || isSet(slot, MISSING));
            if (!isDone && !isSet(slot, FAILED)) {
                return;
            }
        }
    }

    private boolean isOverdue(int slot, long nowNs) {
        return states[slot] == ACKNOWLEDGED && nowNs - acknowledgedNs[slot] > schedule.arrivalNsMax();
    }

    private void giveUp(long sequence) {
        states[slot(sequence)] |= MISSING;
        of(sequence).missing++;
    }

    private boolean isSet(int slot, byte flag) {
        return (states[slot] & flag) != 0;
    }

    private int slot(long sequence) {
        return (int) (sequence % states.length);
    }

    private Tally of(long sequence) {
        return sequence < schedule.warmUpRecords() ? warmUp : counted;
    }

    private long latencyUs(long sequence, long nowNs) {
        return Math.max(0, TimeUnit.NANOSECONDS.toMicros(nowNs - dueNs(sequence)));
    }

    /** Records acknowledged so far, those of the warm-up among them. */
    synchronized long acknowledgedCount() {
        return warmUp.acks.acknowledgedCount() + counted.acks.acknowledgedCount();
    }

    /** The outcomes of the records after the warm-up so far; final once all are settled. */
    synchronized Outcome outcome() {
        return counted.outcome();
    }

    /** Returns the outcomes of the warm-up records so far. */
    synchronized Outcome warmUpOutcome() {
        return warmUp.outcome();
    }

    /**
     * Seconds from when the first record after the warm-up was due to the last acknowledgement of such a record; 0 if
     * there was none.
     */
    synchronized double seconds() {
        return counted.acks.acknowledgedCount() == 0
                ? 0
                : (counted.acks.lastAcknowledgedNs() - dueNs(schedule.warmUpRecords())) / 1e9;
    }

    /** Values read that are not of this run. */
    synchronized long foreign() {
        return foreign;
    }
}
