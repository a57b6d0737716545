package io.lograft.cli.failover;

import io.lograft.cli.load.LoadTestAckStats;
import io.lograft.client.LograftException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Collects statistics for one time window of the {@code perf failover} load test: the outcomes of the records scheduled
 * for that window, and how long each partition acknowledged nothing. Callers pass all times, from one monotonic clock.
 * Thread-safe.
 */
final class PerfFailoverStatsWindow {
    private static final double NANOS_PER_MS = 1e6;
    /** A partition that acknowledged nothing for this long counts as stalled. */
    private static final long STALL_NS = TimeUnit.MILLISECONDS.toNanos(100);

    private static final int STALLS_MAX = 100;

    private final long startNs;
    private final LoadTestAckStats acks = new LoadTestAckStats();
    private final long[] lastAcknowledgedNs;
    private final long[] longestGapNs;
    private final long[] newestDueNs;
    private final List<Stall> stalls = new ArrayList<>();
    private long sent;
    private boolean isClosed;

    /** A partition acknowledged nothing from {@code fromMs} after the start of the window on, for {@code ms}. */
    record Stall(int partition, double fromMs, double ms) {}

    PerfFailoverStatsWindow(int partitionCount, long startNs) {
        this.startNs = startNs;
        this.lastAcknowledgedNs = new long[partitionCount];
        this.longestGapNs = new long[partitionCount];
        this.newestDueNs = new long[partitionCount];
        // The partition had just been acknowledging when the window began.
        Arrays.fill(lastAcknowledgedNs, startNs);
        Arrays.fill(newestDueNs, startNs - 1);
    }

    long startNs() {
        return startNs;
    }

    /** A record that is due in this window was sent. */
    synchronized void sent() {
        sent++;
    }

    /** A record that was due in this window is acknowledged. */
    synchronized void acknowledged(long dueNs, long nowNs) {
        acks.acknowledged(dueNs, nowNs);
    }

    /** A record that was due in this window will never be acknowledged. */
    synchronized void failed(LograftException failure) {
        acks.failed(failure);
    }

    /** The partition acknowledged something in this window, whenever that was sent. */
    synchronized void recordProgress(int partition, long dueNs, long nowNs) {
        if (!isClosed) {
            endGap(partition, nowNs);
            newestDueNs[partition] = Math.max(newestDueNs[partition], dueNs);
        }
    }

    /** Ends the window, and with it each partition's current gap. */
    synchronized void close(long nowNs) {
        for (int partition = 0; partition < lastAcknowledgedNs.length && !isClosed; partition++) {
            endGap(partition, nowNs);
        }
        isClosed = true;
    }

    private void endGap(int partition, long nowNs) {
        long lastNs = lastAcknowledgedNs[partition];
        long gapNs = nowNs - lastNs;
        longestGapNs[partition] = Math.max(longestGapNs[partition], gapNs);
        lastAcknowledgedNs[partition] = nowNs;
        if (gapNs >= STALL_NS && stalls.size() < STALLS_MAX) {
            stalls.add(new Stall(partition, (lastNs - startNs) / NANOS_PER_MS, gapNs / NANOS_PER_MS));
        }
    }

    /** Returns true if every partition has acknowledged a record that was due to be sent at the given time or later. */
    synchronized boolean isWritableSince(long sinceNs) {
        return Arrays.stream(newestDueNs).allMatch(dueNs -> dueNs >= sinceNs);
    }

    /** Returns true if every record of this time window has been acknowledged or has failed. */
    synchronized boolean isDecided() {
        return acks.acknowledgedCount() + acks.failedCount() == sent;
    }

    /** Returns the statistics so far. They are final once the window is closed and every record has an outcome. */
    synchronized Stats stats() {
        long longestNs = Arrays.stream(longestGapNs).max().orElse(0);
        return new Stats(
                sent,
                acks.failedCount(),
                sent - acks.acknowledgedCount() - acks.failedCount(),
                acks.firstFailure() == null ? null : acks.firstFailure().getMessage(),
                longestNs / NANOS_PER_MS,
                List.copyOf(stalls),
                acks.latencyMs(50),
                acks.latencyMs(99),
                acks.latencyMs(100));
    }

    /**
     * The measurements of a window.
     *
     * @param failed records that were refused for good
     * @param undecided records without an answer in time
     * @param firstFailure null where none failed
     * @param longestGapMs the longest time in which some partition acknowledged nothing: after this time clients could
     *     write everywhere again
     * @param stalls each time that a partition acknowledged nothing for 100 ms or more, the first hundred
     */
    record Stats(
            long records,
            long failed,
            long undecided,
            String firstFailure,
            double longestGapMs,
            List<Stall> stalls,
            double p50Ms,
            double p99Ms,
            double maxMs) {}
}
