package io.lograft.broker.monitoring;

import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Holds the last hour of a broker's metrics in memory, as a bounded number of time series with one value per ten
 * seconds. The steps are aligned to the Unix epoch, so those of all brokers match. Thread-safe.
 */
public final class MetricsTimeSeries {
    public static final int STEP_MS = 10_000;
    public static final int STEPS = 360;

    /** What a series measures. In lower case these are the names in the API. */
    public enum Measure {
        PRODUCED_RECORDS,
        PRODUCED_BYTES,
        FETCHED_BYTES,
        COMMIT_MS_P50,
        COMMIT_MS_P99,
        LAG_RECORDS,
        LAG_SECONDS,
        DEAD_RECORDS,
        CPU_CORES,
        HEAP_BYTES
    }

    /** Names a series. The topic is empty for the total of the broker, and the group for all but lag and dead records. */
    public record Key(Measure measure, String topic, String group) {
        public boolean isTotal() {
            return topic.isEmpty();
        }
    }

    private static final class Ring {
        final float[] values = new float[STEPS];
        long lastStep;
        long lastActiveStep;

        Ring(long step) {
            Arrays.fill(values, Float.NaN);
            lastStep = step;
        }

        void put(long step, double value) {
            for (long missed = Math.max(lastStep + 1, step - STEPS); missed < step; missed++) {
                values[Math.floorMod(missed, STEPS)] = Float.NaN;
            }
            values[Math.floorMod(step, STEPS)] = (float) value;
            lastStep = step;
        }

        float at(long step) {
            return step > lastStep || step <= lastStep - STEPS ? Float.NaN : values[Math.floorMod(step, STEPS)];
        }
    }

    private final int seriesMax;
    private final Map<Key, Ring> rings = new HashMap<>();
    private long lastStep;
    private long lastOverflowStep = Long.MIN_VALUE;

    /** The totals of the broker are kept even if there are {@code seriesMax} series. */
    public MetricsTimeSeries(int seriesMax) {
        this.seriesMax = seriesMax;
    }

    /** A series of a topic or group begins with its first value above 0, and ends an hour after its last one. */
    public synchronized void put(long timeMs, Map<Key, Double> values) {
        long step = timeMs / STEP_MS;
        if (step < lastStep) {
            // The clock was set back, so the values would be shown at wrong times.
            rings.clear();
            lastOverflowStep = Long.MIN_VALUE;
        }
        lastStep = step;
        rings.values().removeIf(ring -> ring.lastActiveStep <= step - STEPS);
        values.forEach((key, value) -> {
            boolean isActive = value > 0 || key.isTotal();
            Ring ring = rings.get(key);
            if (ring == null && isActive) {
                ring = open(key, step);
            }
            if (ring != null) {
                ring.put(step, value);
                ring.lastActiveStep = isActive ? step : ring.lastActiveStep;
            }
        });
    }

    private Ring open(Key key, long step) {
        if (rings.size() >= seriesMax && !key.isTotal()) {
            lastOverflowStep = step;
            return null;
        }
        return rings.computeIfAbsent(key, first -> new Ring(step));
    }

    /** The hour up to this time, the oldest value first; NaN where nothing was measured. */
    public synchronized Map<Key, float[]> until(long timeMs, Predicate<Key> isWanted) {
        long firstStep = timeMs / STEP_MS - STEPS + 1;
        Map<Key, float[]> found = new HashMap<>();
        rings.forEach((key, ring) -> {
            if (isWanted.test(key)) {
                float[] values = new float[STEPS];
                for (int i = 0; i < STEPS; i++) {
                    values[i] = ring.at(firstStep + i);
                }
                found.put(key, values);
            }
        });
        return found;
    }

    /** Returns whether the series limit has caused a series to be dropped in the last hour. */
    public synchronized boolean isIncomplete() {
        return lastOverflowStep > lastStep - STEPS;
    }
}
