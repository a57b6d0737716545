package io.lograft.broker.metrics;

import io.grpc.ServerInterceptor;
import io.lograft.model.ErrorCode;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.binder.grpc.MetricCollectingServerInterceptor;
import io.micrometer.core.instrument.binder.jvm.JvmGcMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmMemoryMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmThreadMetrics;
import io.micrometer.core.instrument.binder.system.FileDescriptorMetrics;
import io.micrometer.core.instrument.binder.system.ProcessorMetrics;
import io.micrometer.core.instrument.binder.system.UptimeMetrics;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.DoubleSupplier;
import java.util.stream.Stream;

/** Records a broker's metrics in a Micrometer registry, and exports them in the Prometheus text format. Thread-safe. */
public final class MicrometerMetrics implements BrokerMetrics, AutoCloseable {
    private final PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    private final JvmGcMetrics gcMetrics = new JvmGcMetrics();
    /** The registry itself holds the suppliers by weak references only. */
    private final List<DoubleSupplier> suppliers = new CopyOnWriteArrayList<>();

    private final Counter producedRecords = counter(Metric.PRODUCED_RECORDS);
    private final Counter producedBytes = counter(Metric.PRODUCED_BYTES);
    private final Counter refused = counter(Metric.PRODUCE_REFUSED);
    private final Map<ErrorCode, Counter> refusedByReason = new ConcurrentHashMap<>();
    private final Counter replicatedBytes = counter(Metric.REPLICATED_BYTES);
    private final Counter fetchedBytes = counter(Metric.FETCHED_BYTES);
    private final Counter followerFetchedBytes = counter(Metric.FOLLOWER_FETCHED_BYTES);
    private final Counter deletedSegments = counter(Metric.DELETED_SEGMENTS);
    private final Counter deletedBytes = counter(Metric.DELETED_BYTES);
    private final Counter journalRounds = counter(Metric.JOURNAL_ROUNDS);
    private final Counter journalBytes = counter(Metric.JOURNAL_BYTES);
    private final Counter journalDeclinedRounds = counter(Metric.JOURNAL_DECLINED_ROUNDS);
    private final Counter uncleanElections = counter(Metric.UNCLEAN_ELECTIONS);
    private final Counter resolvedTransactions = counter(Metric.RESOLVED_TRANSACTIONS);
    private final Timer appendTime = timer(Metric.APPEND_TIME);
    private final Timer flushTime = timer(Metric.FLUSH_TIME);
    private final Timer commitTime = timer(Metric.COMMIT_TIME);
    private final TimeHistogram flushTimes = new TimeHistogram();
    private final TimeHistogram commitTimes = new TimeHistogram();
    /** The histograms by metric, and by the value of its only label. */
    private final Map<MetricDefinition, Map<String, TimeHistogram>> histograms =
            new ConcurrentSkipListMap<>(Comparator.comparing(MetricDefinition::baseName));

    /** Creates the registry, including the JVM and process metrics. */
    public MicrometerMetrics() {
        new JvmMemoryMetrics().bindTo(registry);
        new JvmThreadMetrics().bindTo(registry);
        gcMetrics.bindTo(registry);
        new ProcessorMetrics().bindTo(registry);
        new FileDescriptorMetrics().bindTo(registry);
        new UptimeMetrics().bindTo(registry);
    }

    private Counter counter(Metric metric) {
        return Counter.builder(metric.baseName())
                .description(metric.description())
                .register(registry);
    }

    private Timer timer(Metric metric) {
        return Timer.builder(metric.baseName())
                .description(metric.description())
                .publishPercentiles(0.5, 0.99, 0.999)
                .register(registry);
    }

    /** Counts and times the calls of a gRPC server. */
    public ServerInterceptor grpcInterceptor() {
        return new MetricCollectingServerInterceptor(registry);
    }

    /** A published quantile of the commit time, over about the last two minutes; NaN if there was no commit. */
    public double commitMs(double quantile) {
        return Stream.of(commitTime.takeSnapshot().percentileValues())
                .filter(published -> published.percentile() == quantile && published.value() > 0)
                .mapToDouble(published -> published.value(TimeUnit.MILLISECONDS))
                .findFirst()
                .orElse(Double.NaN);
    }

    /** The commits since the start, and the time that they took in all. */
    public record Commits(long count, double totalMs) {
        /** Returns the mean commit time since an earlier snapshot, or NaN if there was no commit. */
        public double meanMsSince(Commits before) {
            return count == before.count ? Double.NaN : (totalMs - before.totalMs) / (count - before.count);
        }
    }

    public Commits commits() {
        return new Commits(commitTime.count(), commitTime.totalTime(TimeUnit.MILLISECONDS));
    }

    /** Returns all metrics in the Prometheus text format. */
    public String scrape() {
        MetricFamily commits = new MetricFamily(Metric.COMMIT_HISTOGRAM);
        MetricFamily flushes = new MetricFamily(Metric.FLUSH_HISTOGRAM);
        commits.add(commitTimes);
        flushes.add(flushTimes);
        StringBuilder text = new StringBuilder(registry.scrape() + commits.text() + flushes.text());
        histograms.forEach((metric, byLabel) -> {
            MetricFamily family = new MetricFamily(metric);
            byLabel.forEach((label, times) -> family.add(times, label));
            text.append(family.text());
        });
        return text.toString();
    }

    @Override
    public void produced(int records, int bytes) {
        producedRecords.increment(records);
        producedBytes.increment(bytes);
    }

    @Override
    public void produceRefused(ErrorCode reason) {
        refused.increment();
        refusedByReason.computeIfAbsent(reason, this::refusals).increment();
    }

    private Counter refusals(ErrorCode reason) {
        return Counter.builder(Metric.REFUSED_BY_REASON.baseName())
                .description(Metric.REFUSED_BY_REASON.description())
                .tag(Metric.REFUSED_BY_REASON.labels().getFirst(), reason.name())
                .register(registry);
    }

    @Override
    public void replicated(int bytes) {
        replicatedBytes.increment(bytes);
    }

    @Override
    public void fetched(int bytes) {
        fetchedBytes.increment(bytes);
    }

    @Override
    public void fetchedFromFollower(int bytes) {
        followerFetchedBytes.increment(bytes);
    }

    @Override
    public void deleted(long bytes) {
        deletedSegments.increment();
        deletedBytes.increment((double) bytes);
    }

    @Override
    public void appendTook(long nanos) {
        appendTime.record(nanos, TimeUnit.NANOSECONDS);
    }

    @Override
    public void flushTook(long nanos) {
        flushTime.record(nanos, TimeUnit.NANOSECONDS);
        flushTimes.record(nanos);
    }

    @Override
    public void journaled(int rounds, int bytes, int declinedRounds) {
        journalRounds.increment(rounds);
        journalBytes.increment(bytes);
        journalDeclinedRounds.increment(declinedRounds);
    }

    @Override
    public void commitTook(long nanos) {
        commitTime.record(nanos, TimeUnit.NANOSECONDS);
        commitTimes.record(nanos);
    }

    @Override
    public void uncleanElection() {
        uncleanElections.increment();
    }

    @Override
    public void transactionResolved() {
        resolvedTransactions.increment();
    }

    @Override
    public void register(MetricDefinition metric, DoubleSupplier value) {
        register(metric, Tags.empty(), value);
    }

    @Override
    public void register(MetricDefinition metric, String label, DoubleSupplier value) {
        register(metric, Tags.of(metric.labels().getFirst(), label), value);
    }

    @Override
    public void register(MetricDefinition metric, String label, TimeHistogram times) {
        histograms
                .computeIfAbsent(metric, absent -> new ConcurrentSkipListMap<>())
                .put(label, times);
    }

    private void register(MetricDefinition metric, Tags tags, DoubleSupplier value) {
        suppliers.add(value);
        if (metric.type() == MetricDefinition.Type.COUNTER) {
            FunctionCounter.builder(metric.baseName(), value, DoubleSupplier::getAsDouble)
                    .description(metric.description())
                    .tags(tags)
                    .register(registry);
        } else {
            Gauge.builder(metric.baseName(), value, DoubleSupplier::getAsDouble)
                    .description(metric.description())
                    .tags(tags)
                    .register(registry);
        }
    }

    @Override
    public void close() {
        gcMetrics.close();
        registry.close();
    }
}
