package io.lograft.cli.load;

import io.lograft.client.LograftException;
import org.HdrHistogram.Histogram;

/**
 * Counts a load test's acknowledged and failed records, and keeps a latency histogram. One thread at a time may record
 * results. Any thread may read the two counts at any time, and the other statistics once every record is acknowledged
 * or has failed.
 */
public final class LoadTestAckStats {
    private static final int SIGNIFICANT_DIGITS = 3;
    private static final long NANOS_PER_MICRO = 1000;
    private static final double MICROS_PER_MS = 1000;

    private final Histogram latenciesUs = new Histogram(SIGNIFICANT_DIGITS);
    private long failures;
    private long lastAcknowledgedNs;
    private LograftException firstFailure;
    private volatile long acknowledgedCount; // Copies for other threads.
    private volatile long failedCount;

    public void acknowledged(long dueNs, long nowNs) {
        latenciesUs.recordValue(Math.max(0, (nowNs - dueNs) / NANOS_PER_MICRO));
        lastAcknowledgedNs = nowNs;
        acknowledgedCount = latenciesUs.getTotalCount();
    }

    public void failed(LograftException failure) {
        firstFailure = firstFailure == null ? failure : firstFailure;
        failedCount = ++failures;
    }

    public long acknowledgedCount() {
        return acknowledgedCount;
    }

    public long failedCount() {
        return failedCount;
    }

    /** Returns the first failure of a record, or null if no record has failed. */
    public LograftException firstFailure() {
        return firstFailure;
    }

    public long lastAcknowledgedNs() {
        return lastAcknowledgedNs;
    }

    /** From when each record was due to its acknowledgement. */
    public Histogram latenciesUs() {
        return latenciesUs;
    }

    /** The latency at a percentile; 100 gives the longest. */
    public double latencyMs(double percentile) {
        return latenciesUs.getValueAtPercentile(percentile) / MICROS_PER_MS;
    }
}
