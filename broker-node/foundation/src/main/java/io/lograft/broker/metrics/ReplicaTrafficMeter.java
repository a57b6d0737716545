package io.lograft.broker.metrics;

import java.util.concurrent.atomic.AtomicLong;

/**
 * Counts the bytes and records that clients produce to and fetch from one replica, and computes their rates. Any thread
 * may count and read, but only one may sample.
 */
public final class ReplicaTrafficMeter {
    /** The time constant of the moving average: a rate reflects 63 % of a change after this time. */
    private static final double DECAY_TIME_MS = 15_000;

    /** Amounts, or amounts per second. */
    public record Flow(double producedRecords, double producedBytes, double fetchedBytes) {
        public static final Flow NONE = new Flow(0, 0, 0);

        public Flow plus(Flow other) {
            return new Flow(
                    producedRecords + other.producedRecords,
                    producedBytes + other.producedBytes,
                    fetchedBytes + other.fetchedBytes);
        }

        Flow times(double factor) {
            return new Flow(producedRecords * factor, producedBytes * factor, fetchedBytes * factor);
        }
    }

    private final AtomicLong producedRecords = new AtomicLong();
    private final AtomicLong producedBytes = new AtomicLong();
    private final AtomicLong fetchedBytes = new AtomicLong();
    private volatile Flow rates = Flow.NONE;
    private volatile Runnable sampleRequest = () -> {};
    private volatile boolean isSampleRequested;

    /**
     * Sets a listener that asks for one call of {@link #sample}. It runs on any thread when there is something to count, or
     * a rate that has to fall.
     */
    public void requestSamplesBy(Runnable listener) {
        sampleRequest = listener;
        if (isSampleRequested) {
            listener.run();
        }
    }

    private void requestSample() {
        if (!isSampleRequested) {
            isSampleRequested = true;
            sampleRequest.run();
        }
    }

    public void produced(int records, int bytes) {
        producedRecords.addAndGet(records);
        producedBytes.addAndGet(bytes);
        requestSample();
    }

    public void fetched(int bytes) {
        fetchedBytes.addAndGet(bytes);
        requestSample();
    }

    /** Returns the counts since the last call, {@code passedMs} ago, and updates the rates. */
    public Flow sample(long passedMs) {
        isSampleRequested = false;
        Flow before = rates;
        if (producedBytes.get() == 0
                && fetchedBytes.get() == 0
                && before.producedBytes() + before.fetchedBytes() < 0.01) {
            rates = Flow.NONE;
            return Flow.NONE;
        }
        Flow counted = new Flow((double) producedRecords.getAndSet(0), (double) producedBytes.getAndSet(0), (double)
                fetchedBytes.getAndSet(0));
        double kept = Math.exp(-passedMs / DECAY_TIME_MS);
        rates = before.times(kept).plus(counted.times((1 - kept) * 1_000 / Math.max(1, passedMs)));
        requestSample();
        return counted;
    }

    /** Returns the rates per second. */
    public Flow rates() {
        return rates;
    }
}
