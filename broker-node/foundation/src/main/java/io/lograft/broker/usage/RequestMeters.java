package io.lograft.broker.usage;

import io.lograft.broker.concurrent.Clock;
import io.lograft.broker.metrics.Metric;
import io.lograft.broker.metrics.MetricFamily;
import io.lograft.broker.metrics.TimeHistogram;
import io.lograft.broker.usage.UnservedRequestTracker.Flow;
import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import io.lograft.model.Problem;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Records the count, errors and latency of each request type that clients have used. Thread-safe. */
public final class RequestMeters {
    /** Above the greatest key of a Kafka request. */
    private static final int KAFKA_KEYS = 256;

    private final AtomicReferenceArray<Kind> kafka = new AtomicReferenceArray<>(KAFKA_KEYS);
    private final Map<String, Kind> grpc = new ConcurrentHashMap<>();
    private final Map<List<String>, Kind> http = new ConcurrentHashMap<>();

    private final UnservedRequestTracker unserved = new UnservedRequestTracker(Clock.SYSTEM::nowMs);

    /** The meters of one kind of request. */
    public final class Kind {
        private final Flow flow;
        private final String protocol;
        private final String name;
        private final LongAdder count = new LongAdder();
        private final Map<String, LongAdder> errors = new ConcurrentHashMap<>();
        private final TimeHistogram times = new TimeHistogram();
        private volatile boolean isTimed;

        private Kind(String protocol, String name) {
            this.protocol = protocol;
            this.name = name;
            this.flow = Flow.withoutOffset(Problem.REQUESTS_FAILING, name + " requests (" + protocol + ")");
        }

        public void arrived() {
            count.increment();
        }

        public void took(long nanos) {
            times.record(nanos);
            if (!isTimed) {
                isTimed = true;
            }
        }

        /** The error is the name of a constant, never a client's text. */
        public void failed(String error) {
            errors.computeIfAbsent(error, first -> new LongAdder()).increment();
        }

        public void served() {
            unserved.served(flow);
        }

        /** Records an error that is the cluster's fault. */
        public void unserved(String cause) {
            unserved.failed(flow, cause);
        }

        /** Records an error if it is the cluster's fault. BUSY is not, because a front also answers so for a quota. */
        public void refused(Failure failure) {
            if (failure.code() != ErrorCode.BUSY) {
                unserved.refused(flow, failure);
            }
        }
    }

    /** Tracks the requests that fail or wait at this broker, outside of its own partitions. */
    public UnservedRequestTracker unserved() {
        return unserved;
    }

    public Kind ofKafka(int key, String name) {
        if (kafka.get(key) == null) {
            kafka.compareAndSet(key, null, new Kind(ClientUsageKey.KAFKA, name));
        }
        return kafka.get(key);
    }

    /**
     * Returns the meters of a gRPC method. Pass only methods that the broker serves, so that clients cannot add series.
     */
    public Kind ofGrpc(String method) {
        return grpc.computeIfAbsent(method, name -> new Kind(ClientUsageKey.GRPC, name));
    }

    /** Returns the meters of a route of an HTTP listener. Pass only routes that exist. */
    public Kind ofHttp(String protocol, String route) {
        return http.computeIfAbsent(List.of(protocol, route), first -> new Kind(protocol, route));
    }

    /** Returns the request metrics in the Prometheus text format. */
    public String metrics() {
        MetricFamily counts = new MetricFamily(Metric.REQUESTS);
        MetricFamily errors = new MetricFamily(Metric.REQUEST_ERRORS);
        MetricFamily times = new MetricFamily(Metric.REQUEST_TIME);
        Stream<Kind> ofKafka =
                IntStream.range(0, KAFKA_KEYS).mapToObj(kafka::get).filter(Objects::nonNull);
        for (Kind kind : Stream.of(ofKafka, grpc.values().stream(), http.values().stream())
                .flatMap(kinds -> kinds)
                .toList()) {
            counts.add(kind.count.sum(), kind.protocol, kind.name);
            kind.errors.forEach((error, count) -> errors.add(count.sum(), kind.protocol, kind.name, error));
            if (kind.isTimed) {
                times.add(kind.times, kind.protocol, kind.name);
            }
        }
        return counts.text() + errors.text() + times.text();
    }
}
