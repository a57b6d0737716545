package io.lograft.cli.perf;

import io.lograft.broker.report.Json;
import java.util.Optional;

/**
 * The JSON output of {@code perf produce} and {@code perf consume}. The Kafka-compatible tools format their output from
 * these records too.
 */
public final class PerfJson {
    public record Produced(
            String test,
            String topic,
            Optional<Integer> recordBytes,
            Optional<Double> targetRate,
            @Json.Flat Throughput throughput,
            @Json.Flat Acknowledged acknowledged,
            WriteSettings settings) {}

    public record Consumed(
            String test,
            String topic,
            @Json.Flat Throughput throughput,
            long expected,
            double firstRecordSeconds,
            long offsetsLeftOut,
            long offsetsRepeated,
            Optional<Content> content,
            boolean clean,
            TopicDurabilitySettings settings) {}

    public record Throughput(
            long records,
            long bytes,
            double seconds,
            double recordsPerSecond,
            double megabytesPerSecond,
            Cpu cpuSeconds) {}

    public record Acknowledged(
            long failed,
            Optional<String> firstFailure,
            Latency latencyMs,
            int leastReplicasHolding,
            int leastReplicasFlushed) {}

    public record Latency(double mean, double p50, double p95, double p99, double p999, double max) {}

    record Cpu(double client, Optional<Double> brokers) {}

    record Content(long corrupt, long duplicates, long outOfOrder, long missing, long runs) {}

    record WriteSettings(
            String acks,
            @Json.Flat TopicDurabilitySettings topic,
            boolean idempotent,
            String compression,
            int batchBytes,
            int lingerMinMs) {}

    private PerfJson() {}
}
