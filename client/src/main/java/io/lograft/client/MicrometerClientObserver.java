package io.lograft.client;

import io.lograft.client.transport.ClientMetricsObserver;
import io.lograft.model.ErrorCode;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tag;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * Records an SDK connection's activity in the Micrometer meters that docs/clients/java-sdk.md lists. The meters of
 * batches and polls are cached; the rare ones are looked up in the registry. Thread-safe.
 */
final class MicrometerClientObserver implements ClientMetricsObserver {
    private record FlowMeters(Counter records, Counter bytes, Timer time) {
        void add(int recordCount, long sizeBytes, long durationNs) {
            records.increment(recordCount);
            bytes.increment((double) sizeBytes);
            time.record(durationNs, TimeUnit.NANOSECONDS);
        }
    }

    private final Lograft cluster;
    private final MeterRegistry registry;
    private final Tags tags;
    private final Map<String, FlowMeters> topics = new ConcurrentHashMap<>();
    private final Map<String, FlowMeters> groups = new ConcurrentHashMap<>();

    MicrometerClientObserver(Lograft cluster, MeterRegistry registry, Tags tags) {
        this.cluster = cluster;
        this.registry = registry;
        this.tags = tags;
        registry.gauge("lograft.producer.waiting", tags, cluster, of -> (double) of.waitingRecords());
    }

    @Override
    public void batchAcknowledged(String topic, int recordCount, int sizeBytes, long latencyMs) {
        topics.computeIfAbsent(topic, this::registerTopic)
                .add(recordCount, sizeBytes, TimeUnit.MILLISECONDS.toNanos(latencyMs));
    }

    private FlowMeters registerTopic(String topic) {
        Iterable<Tag> own = tagsWith("topic", topic);
        return new FlowMeters(
                registry.counter("lograft.producer.records", own),
                registry.counter("lograft.producer.bytes", own),
                registry.timer("lograft.producer.latency", own));
    }

    @Override
    public void batchRefused(ErrorCode code) {
        count("lograft.producer.refusals", "code", code.name());
    }

    @Override
    public void recordFailed(ErrorCode code) {
        count("lograft.producer.errors", "code", code.name());
    }

    @Override
    public void polled(String group, int recordCount, long sizeBytes, long durationNs) {
        groups.computeIfAbsent(group, this::registerGroup).add(recordCount, sizeBytes, durationNs);
    }

    private FlowMeters registerGroup(String group) {
        Iterable<Tag> own = tagsWith("group", group);
        registry.gauge("lograft.consumer.lag", own, cluster, of -> (double) of.lagRecords(group));
        return new FlowMeters(
                registry.counter("lograft.consumer.records", own),
                registry.counter("lograft.consumer.bytes", own),
                registry.timer("lograft.consumer.poll", own));
    }

    @Override
    public void pollFailed(String group, ErrorCode code) {
        count("lograft.consumer.errors", "group", group, "operation", "poll", "code", code.name());
    }

    @Override
    public void committed(String group, long latencyNs) {
        registry.timer("lograft.consumer.commit", tagsWith("group", group)).record(latencyNs, TimeUnit.NANOSECONDS);
    }

    @Override
    public void commitFailed(String group, ErrorCode code) {
        count("lograft.consumer.errors", "group", group, "operation", "commit", "code", code.name());
    }

    @Override
    public void rebalanced(String group, RebalanceKind change) {
        count(
                "lograft.consumer.rebalances",
                "group",
                group,
                "change",
                change.name().toLowerCase(Locale.ROOT));
    }

    private void count(String name, String... moreTags) {
        registry.counter(name, tagsWith(moreTags)).increment();
    }

    /** With the type {@code Tags}, the compiler would choose overloads of the registry that Micrometer 1.14 lacks. */
    private Iterable<Tag> tagsWith(String... more) {
        return tags.and(more);
    }
}
