package io.lograft.broker.monitoring;

import io.lograft.broker.metrics.ReplicaTrafficMeter;
import io.lograft.broker.monitoring.MetricsTimeSeries.Measure;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Records this broker's samples of traffic, latency, lag and process usage in its {@link MetricsTimeSeries}. Written by
 * one thread, and read by any.
 */
public final class MetricsHistoryRecorder {
    /** About 5 MB if all are in use. An active topic takes three, and a group two for each topic. */
    private static final int SERIES_MAX = 3_000;

    /** One partition of a queue, at its leader. */
    public record QueueBacklog(String queue, String topic, long records, long ageMs, long deadRecords) {}

    private final MetricsTimeSeries timeline = new MetricsTimeSeries(SERIES_MAX);
    private Map<String, ReplicaTrafficMeter.Flow> lastSums = Map.of();
    private long lastSumsMs;
    private Optional<Duration> lastCpuTime = Optional.empty();
    private long lastCpuMs;
    private volatile List<GroupLagCalculator.TopicLag> lags = List.of();

    public MetricsHistoryRecorder(long wallMs) {
        lastSumsMs = wallMs;
    }

    /** Takes the amounts by topic since the broker's start, and records the rates since the last call. */
    public void recordTraffic(long wallMs, Map<String, ReplicaTrafficMeter.Flow> sums) {
        double seconds = Math.max(1_000, wallMs - lastSumsMs) / 1_000.0;
        Map<MetricsTimeSeries.Key, Double> values = new HashMap<>();
        add(values, "", ReplicaTrafficMeter.Flow.NONE, ReplicaTrafficMeter.Flow.NONE, seconds);
        sums.forEach((topic, sum) -> {
            ReplicaTrafficMeter.Flow before = lastSums.getOrDefault(topic, ReplicaTrafficMeter.Flow.NONE);
            add(values, topic, sum, before, seconds);
            add(values, "", sum, before, seconds);
        });
        lastSums = sums;
        lastSumsMs = wallMs;
        timeline.put(wallMs, values);
    }

    private static void add(
            Map<MetricsTimeSeries.Key, Double> values,
            String topic,
            ReplicaTrafficMeter.Flow now,
            ReplicaTrafficMeter.Flow before,
            double seconds) {
        Map.of(
                        Measure.PRODUCED_RECORDS, growth(before.producedRecords(), now.producedRecords()),
                        Measure.PRODUCED_BYTES, growth(before.producedBytes(), now.producedBytes()),
                        Measure.FETCHED_BYTES, growth(before.fetchedBytes(), now.fetchedBytes()))
                .forEach((measure, amount) ->
                        values.merge(new MetricsTimeSeries.Key(measure, topic, ""), amount / seconds, Double::sum));
    }

    /** A sum falls if its topic was deleted and created again. */
    private static double growth(double before, double now) {
        return now < before ? now : now - before;
    }

    /** Records the commit latency. The values are NaN if no batch was committed recently. */
    public void recordLatency(long wallMs, double medianMs, double p99Ms) {
        timeline.put(
                wallMs,
                Map.of(
                        new MetricsTimeSeries.Key(Measure.COMMIT_MS_P50, "", ""),
                        medianMs,
                        new MetricsTimeSeries.Key(Measure.COMMIT_MS_P99, "", ""),
                        p99Ms));
    }

    public void recordLags(long wallMs, List<GroupLagCalculator.TopicLag> sampled) {
        Map<MetricsTimeSeries.Key, Double> values = new HashMap<>();
        for (GroupLagCalculator.TopicLag lag : sampled) {
            if (lag.group().isEmpty()) {
                // A series without a group belongs to its topic, and is shown to all who may see that.
                continue;
            }
            values.put(
                    new MetricsTimeSeries.Key(Measure.LAG_RECORDS, lag.topic(), lag.group()), (double) lag.records());
            values.put(new MetricsTimeSeries.Key(Measure.LAG_SECONDS, lag.topic(), lag.group()), lag.ageMs() / 1_000.0);
        }
        lags = sampled;
        timeline.put(wallMs, values);
    }

    /** A queue's unfinished records are its lag. Each broker records the partitions that it leads. */
    public void recordQueues(long wallMs, List<QueueBacklog> sampled) {
        Map<MetricsTimeSeries.Key, Double> values = new HashMap<>();
        for (QueueBacklog part : sampled) {
            values.merge(
                    new MetricsTimeSeries.Key(Measure.LAG_RECORDS, part.topic(), part.queue()),
                    (double) part.records(),
                    Double::sum);
            values.merge(
                    new MetricsTimeSeries.Key(Measure.LAG_SECONDS, part.topic(), part.queue()),
                    part.ageMs() / 1_000.0,
                    Math::max);
            values.merge(
                    new MetricsTimeSeries.Key(Measure.DEAD_RECORDS, part.topic(), part.queue()),
                    (double) part.deadRecords(),
                    Double::sum);
        }
        timeline.put(wallMs, values);
    }

    /** Takes the CPU time since the process began, and records the cores that were in use since the last call. */
    public void recordProcess(long wallMs, Optional<Duration> cpuTime, long heapBytes) {
        double cores = cpuTime.isPresent() && lastCpuTime.isPresent() && wallMs > lastCpuMs
                ? (double) cpuTime.get().minus(lastCpuTime.get()).toMillis() / (wallMs - lastCpuMs)
                : Double.NaN;
        lastCpuTime = cpuTime;
        lastCpuMs = wallMs;
        timeline.put(
                wallMs,
                Map.of(
                        new MetricsTimeSeries.Key(Measure.CPU_CORES, "", ""),
                        cores,
                        new MetricsTimeSeries.Key(Measure.HEAP_BYTES, "", ""),
                        (double) heapBytes));
    }

    public MetricsTimeSeries timeline() {
        return timeline;
    }

    /** The last sample of all groups that this broker coordinates. */
    public List<GroupLagCalculator.TopicLag> lags() {
        return lags;
    }
}
