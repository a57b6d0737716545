package io.lograft.broker.metrics;

import java.math.BigDecimal;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;

/**
 * A histogram of durations for the broker's latency metrics, with fixed buckets. All brokers have the same buckets, so
 * their counts add up. Recording takes two increments and allocates nothing. Safe for use by several threads.
 *
 * <p>Micrometer's timer is not used, because it would add a {@code _max} series, and write the bound 0.00025 as
 * {@code 2.5E-4}, which changes the labels that queries select.
 */
public final class TimeHistogram {
    private static final long[] BOUNDS_MICROS = {
        250,
        500,
        1_000,
        2_500,
        5_000,
        10_000,
        25_000,
        50_000,
        100_000,
        250_000,
        500_000,
        1_000_000,
        2_500_000,
        10_000_000,
        60_000_000
    };

    /** The last bucket has no bound. */
    static final int BUCKET_COUNT = BOUNDS_MICROS.length + 1;

    private final AtomicLongArray counts = new AtomicLongArray(BUCKET_COUNT);

    /** Nanoseconds would overflow within months, as thousands of fetches wait at once. */
    private final AtomicLong sumMicros = new AtomicLong();

    public void record(long nanos) {
        long micros = nanos / 1_000;
        int bucket = 0;
        while (bucket < BOUNDS_MICROS.length && micros > BOUNDS_MICROS[bucket]) {
            bucket++;
        }
        counts.incrementAndGet(bucket);
        sumMicros.addAndGet(micros);
    }

    long count(int bucket) {
        return counts.get(bucket);
    }

    double sumSeconds() {
        return sumMicros.get() / 1e6;
    }

    /** Returns a bucket's upper bound in seconds, as Prometheus writes it. */
    static String boundText(int bucket) {
        return bucket == BOUNDS_MICROS.length
                ? "+Inf"
                : BigDecimal.valueOf(BOUNDS_MICROS[bucket], 6)
                        .stripTrailingZeros()
                        .toPlainString();
    }
}
