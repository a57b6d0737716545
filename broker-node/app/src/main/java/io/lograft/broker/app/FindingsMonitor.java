package io.lograft.broker.app;

import io.lograft.broker.api.operations.HealthSnapshotGatherer;
import io.lograft.broker.concurrent.Clock;
import io.lograft.broker.metrics.BrokerMetrics;
import io.lograft.broker.metrics.Metric;
import io.lograft.broker.monitoring.EventLog;
import io.lograft.broker.report.ClusterFindings;
import io.lograft.broker.report.Finding;
import io.lograft.broker.report.FindingHistory;
import io.lograft.broker.report.FindingRules;
import io.lograft.broker.report.HealthSnapshot;
import io.lograft.client.ClusterHealth;
import io.lograft.model.Problem;
import io.lograft.proto.v1.DescribeHealthRequest;
import io.lograft.proto.v1.DescribeHealthResponse;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps this broker's copy of the cluster's findings current, for its events, its gauges and the ages of problems. The
 * metadata are read at each tick, and the brokers are asked every few ticks. Owned by: the worker, except where a method says
 * otherwise.
 */
final class FindingsMonitor {
    private static final Logger LOG = LoggerFactory.getLogger(FindingsMonitor.class);
    private static final long ROUND_MS = 5_000;

    private record Published(List<Finding> problems, Map<Problem, Long> sinceMs) {}

    private final HealthSnapshotGatherer gatherer;
    private final List<FindingRules> options;
    private final EventLog eventLog;
    private final Clock clock;
    private final Executor worker;
    private final FindingHistory history = new FindingHistory();
    private final AtomicBoolean isTickPending = new AtomicBoolean();
    private CompletableFuture<DescribeHealthResponse> round =
            CompletableFuture.completedFuture(DescribeHealthResponse.getDefaultInstance());
    private DescribeHealthResponse ofBrokers = DescribeHealthResponse.getDefaultInstance();
    private long nextRoundMs = Long.MIN_VALUE;
    private volatile Published published = new Published(List.of(), Map.of());

    /** {@code worker} must run one task at a time. */
    FindingsMonitor(
            HealthSnapshotGatherer gatherer,
            List<FindingRules> options,
            EventLog eventLog,
            Clock clock,
            Executor worker) {
        this.gatherer = gatherer;
        this.options = options;
        this.eventLog = eventLog;
        this.clock = clock;
        this.worker = worker;
    }

    /** Registers the gauges. Any thread. */
    void register(BrokerMetrics metrics) {
        metrics.register(Metric.OLDEST_PROBLEM, () -> {
            long wallMs = clock.wallMs();
            return (wallMs - published.sinceMs().values().stream().reduce(wallMs, Math::min)) / 1_000.0;
        });
        for (Problem kind : Problem.values()) {
            if (!kind.isNote()) {
                metrics.register(
                        Metric.FINDINGS,
                        kind.name().toLowerCase(Locale.ROOT),
                        () -> published.problems().stream()
                                .filter(finding -> finding.kind() == kind)
                                .count());
            }
        }
    }

    /** Returns when each kind of current problem began, by its name. Any thread. */
    Map<String, Long> sinceMs() {
        return published.sinceMs().entrySet().stream()
                .collect(Collectors.toMap(kind -> kind.getKey().name(), Map.Entry::getValue));
    }

    /** Has the worker renew the findings. Call it about once a second, from any thread. */
    void tick() {
        if (isTickPending.compareAndSet(false, true)) {
            try {
                CompletableFuture.runAsync(this::renew, worker).exceptionally(failed -> {
                    // Monitoring must not end the broker that it watches.
                    LOG.error("the findings cannot be renewed", failed);
                    return null;
                });
            } catch (RejectedExecutionException stopping) {
                LOG.debug("the findings are no longer renewed: {}", stopping.getMessage());
            }
        }
    }

    private void renew() {
        isTickPending.set(false);
        if (round.isDone()) {
            ofBrokers = round.join();
            if (clock.nowMs() >= nextRoundMs) {
                nextRoundMs = clock.nowMs() + ROUND_MS;
                round = askBrokers();
            }
        }
        long wallMs = clock.wallMs();
        ClusterHealth health = ClusterHealth.of(gatherer.withMetadata(ofBrokers));
        List<Finding> problems = ClusterFindings.of(
                        HealthSnapshot.basic(Instant.ofEpochMilli(wallMs), health, List.of()), options)
                .problems();
        for (String text : history.update(problems, wallMs)) {
            eventLog.add(
                    new EventLog.Entry(health.cluster().metadataIndex(), wallMs, "finding", text, Optional.empty()));
        }
        published = new Published(problems, history.sinceMs());
    }

    /** A failed round is no reason to end the broker, which may be stopping anyway. */
    private CompletableFuture<DescribeHealthResponse> askBrokers() {
        return CompletableFuture.completedFuture(DescribeHealthRequest.getDefaultInstance())
                .thenCompose(gatherer::askBrokers)
                .exceptionally(failed -> {
                    LOG.warn("the findings lack the brokers' part: {}", failed.toString());
                    return DescribeHealthResponse.getDefaultInstance();
                });
    }
}
