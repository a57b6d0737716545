package io.lograft.broker.metrics;

import io.grpc.ServerInterceptor;
import io.lograft.model.ErrorCode;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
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
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.DoubleSupplier;

/** The metrics in Micrometer's registry, read in the text format of Prometheus. Safe for use by several threads. */
public final class MicrometerMetrics implements BrokerMetrics, AutoCloseable {
    private final PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    private final JvmGcMetrics gcMetrics = new JvmGcMetrics();
    /** The registry itself holds the suppliers by weak references only. */
    private final List<DoubleSupplier> counted = new CopyOnWriteArrayList<>();

    private final Counter producedRecords = counter(MetricNames.PRODUCED_RECORDS, "Records appended for clients");
    private final Counter producedBytes = counter(MetricNames.PRODUCED_BYTES, "Bytes appended for clients");
    private final Counter refused = counter(MetricNames.PRODUCE_REFUSED, "Batches of clients that were refused");
    private final Map<ErrorCode, Counter> refusedByReason = new ConcurrentHashMap<>();
    private final Counter replicatedBytes = counter(MetricNames.REPLICATED_BYTES, "Bytes appended as a follower");
    private final Counter fetchedBytes = counter(MetricNames.FETCHED_BYTES, "Bytes pushed to readers");
    private final Counter deletedSegments = counter(
            MetricNames.DELETED_SEGMENTS, "Segments that were deleted by retention or by a request to delete records");
    private final Counter deletedBytes = counter(MetricNames.DELETED_BYTES, "Bytes of deleted segments");
    private final Counter uncleanElections =
            counter(MetricNames.UNCLEAN_ELECTIONS, "Unclean elections that made this broker a leader");
    private final Timer appendTime = timer(MetricNames.APPEND_TIME, "Append of a batch to the page cache");
    private final Timer flushTime = timer(MetricNames.FLUSH_TIME, "A round of fsyncs of one partition");
    private final Timer commitTime = timer(MetricNames.COMMIT_TIME, "From a batch's arrival to its acknowledgement");

    /** Begins to measure the process, too. */
    public MicrometerMetrics() {
        new JvmMemoryMetrics().bindTo(registry);
        new JvmThreadMetrics().bindTo(registry);
        gcMetrics.bindTo(registry);
        new ProcessorMetrics().bindTo(registry);
        new FileDescriptorMetrics().bindTo(registry);
        new UptimeMetrics().bindTo(registry);
    }

    private Counter counter(String name, String description) {
        return Counter.builder(name).description(description).register(registry);
    }

    private Timer timer(String name, String description) {
        return Timer.builder(name)
                .description(description)
                .publishPercentiles(0.5, 0.99, 0.999)
                .register(registry);
    }

    /** Counts and times the calls of a gRPC server. */
    public ServerInterceptor grpcInterceptor() {
        return new MetricCollectingServerInterceptor(registry);
    }

    /** Everything in the text format of Prometheus. */
    public String scrape() {
        return registry.scrape();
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
        return Counter.builder(MetricNames.REFUSED_BY_REASON)
                .description("Batches of clients that were refused, by reason")
                .tag("reason", reason.name())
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
    }

    @Override
    public void commitTook(long nanos) {
        commitTime.record(nanos, TimeUnit.NANOSECONDS);
    }

    @Override
    public void uncleanElection() {
        uncleanElections.increment();
    }

    @Override
    public void gauge(String name, String description, DoubleSupplier value) {
        Gauge.builder(name, value, DoubleSupplier::getAsDouble)
                .description(description)
                .strongReference(true)
                .register(registry);
    }

    @Override
    public void gauge(String name, String description, Label label, DoubleSupplier value) {
        Gauge.builder(name, value, DoubleSupplier::getAsDouble)
                .description(description)
                .tag(label.name(), label.value())
                .strongReference(true)
                .register(registry);
    }

    @Override
    public void counter(String name, String description, DoubleSupplier value) {
        FunctionCounter.builder(name, value, DoubleSupplier::getAsDouble)
                .description(description)
                .register(registry);
        counted.add(value);
    }

    /** Registers one count of several that have the same name. */
    public void counter(String name, String description, Label label, DoubleSupplier value) {
        FunctionCounter.builder(name, value, DoubleSupplier::getAsDouble)
                .description(description)
                .tag(label.name(), label.value())
                .register(registry);
        counted.add(value);
    }

    @Override
    public void close() {
        gcMetrics.close();
        registry.close();
    }
}
