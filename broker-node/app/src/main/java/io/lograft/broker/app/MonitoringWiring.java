package io.lograft.broker.app;

import io.lograft.broker.access.BrokerAuthorizer;
import io.lograft.broker.api.offsets.GrpcListOffsetsHandler;
import io.lograft.broker.api.operations.DiagnosticsServiceApi;
import io.lograft.broker.api.operations.GiveUpRangeHandler;
import io.lograft.broker.api.operations.HealthSnapshotGatherer;
import io.lograft.broker.api.operations.HistoryServiceApi;
import io.lograft.broker.api.operations.LagOffsetFetcher;
import io.lograft.broker.api.operations.OperationsServiceApi;
import io.lograft.broker.app.extension.BrokerHooks;
import io.lograft.broker.app.lifecycle.BrokerLifecycle;
import io.lograft.broker.app.lifecycle.StopStage;
import io.lograft.broker.app.logging.LoggingSettingsApplier;
import io.lograft.broker.app.security.SecurityWiring;
import io.lograft.broker.app.services.CoordinatorServices;
import io.lograft.broker.app.services.GrpcServiceFactory;
import io.lograft.broker.app.services.ProduceAndFetchServices;
import io.lograft.broker.cluster.BrokerSession;
import io.lograft.broker.concurrent.BlockingTaskPool;
import io.lograft.broker.concurrent.Clock;
import io.lograft.broker.concurrent.EventLoop;
import io.lograft.broker.concurrent.ThreadPerTask;
import io.lograft.broker.group.GroupOffsetsSummary;
import io.lograft.broker.group.runtime.KnownLogStarts;
import io.lograft.broker.host.RepairService;
import io.lograft.broker.http.HealthAndMetricsEndpoints;
import io.lograft.broker.metrics.Metric;
import io.lograft.broker.metrics.MetricFamily;
import io.lograft.broker.metrics.MicrometerMetrics;
import io.lograft.broker.monitoring.BacklogSource;
import io.lograft.broker.monitoring.BrokerHealthObserver;
import io.lograft.broker.monitoring.BrokerProcessInfo;
import io.lograft.broker.monitoring.EventLog;
import io.lograft.broker.monitoring.GroupLagCalculator;
import io.lograft.broker.monitoring.KafkaUnreachableLeaderFinder;
import io.lograft.broker.monitoring.MetricsHistoryRecorder;
import io.lograft.broker.monitoring.OpenTransactionMetrics;
import io.lograft.broker.monitoring.TopicTrafficCounters;
import io.lograft.broker.monitoring.VoterShortage;
import io.lograft.broker.service.ClusterState;
import io.lograft.broker.service.EffectiveSettingResolver;
import io.lograft.broker.service.policy.TopicPolicyGuard;
import io.lograft.broker.transaction.TransactionEndReason;
import io.lograft.broker.transport.PeerCalls;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.setting.OperationsSettingTable;
import io.lograft.model.SettingValue;
import io.lograft.proto.v1.DescribeHealthRequest;
import io.lograft.proto.v1.DescribeHealthResponse;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates and connects a broker's monitoring: the metrics scrape, the event log, the findings, the metrics history, and the
 * operations and diagnostics services. It also applies dynamic logging settings.
 */
final class MonitoringWiring {
    private static final Logger LOG = LoggerFactory.getLogger(MonitoringWiring.class);
    private static final long TICK_MS = 1_000;
    private static final long GROUPS_MS_MAX = 1_000;

    private final GrpcServiceFactory.Parts parts;
    private final ClusterState state;
    private final MicrometerMetrics metrics;
    private final EventLog eventLog = new EventLog();
    private final Clock clock = Clock.SYSTEM;
    private final TopicTrafficCounters traffic;
    private final EffectiveSettingResolver settings;
    private final LagOffsetFetcher leaders;
    private final List<BacklogSource> backlogs;
    private final BlockingTaskPool worker;
    private final FindingsMonitor findings;
    private final OperationsServiceApi service;
    private final BrokerAuthorizer authorizer;
    private final DiagnosticsServiceApi diagnostics;
    private final MetricsHistoryRecorder history = new MetricsHistoryRecorder(clock.wallMs());
    private final MetricsHistorySampler sampling = new MetricsHistorySampler(this::sampleHistory);
    private final HistoryServiceApi historyService;

    MonitoringWiring(
            GrpcServiceFactory.Parts parts,
            ProduceAndFetchServices partitions,
            CoordinatorServices coordinators,
            SecurityWiring security,
            OptionWiring options,
            RepairService repairs,
            BrokerHealthObserver observer,
            MicrometerMetrics metrics,
            Consumer<Throwable> fatal) {
        this.parts = parts;
        this.state = parts.state();
        this.metrics = metrics;
        settings = parts.settings();
        BrokerHooks hooks = options.hooks();
        backlogs = hooks.backlogSources();
        traffic = TopicTrafficCounters.attach(parts.registry(), clock.nowMs());
        worker = new BlockingTaskPool("operations", 1, fatal);
        PeerCalls peers = parts.peers();
        leaders = new LagOffsetFetcher(
                parts.state(),
                new GrpcListOffsetsHandler(partitions.replicas(), parts.metadata(), partitions.offsets()),
                peers);
        HealthSnapshotGatherer health = new HealthSnapshotGatherer(
                state,
                () -> withStore(observer.observe(), hooks),
                parts.quorumAdmin()::describeIfKnown,
                peers,
                worker,
                clock::nowMs);
        findings = new FindingsMonitor(health, options.findingRules(), eventLog, clock, worker);
        TopicPolicyGuard policies = parts.policies();
        service = new OperationsServiceApi(
                new OperationsServiceApi.LocalSources(
                        parts.state(),
                        eventLog,
                        settings,
                        partitions.replicas(),
                        policies,
                        findings::sinceMs,
                        observer::damagedReplicas),
                parts.clientCommands(),
                peers,
                new GiveUpRangeHandler(state, repairs, hooks.lostSchemaIds(), peers, eventLog),
                worker);
        authorizer = security.authorizer();
        BrokerDiagnosticsCollector report = new BrokerDiagnosticsCollector(
                state.self(),
                () -> settings.ofBroker(state.image()),
                eventLog,
                () -> scrape(HealthAndMetricsEndpoints.Detail.TOPICS),
                new ThreadPerTask("report", fatal));
        diagnostics = new DiagnosticsServiceApi(
                state,
                authorizer.clients(),
                report::gather,
                request -> withAges(request, health.gather(request)),
                peers,
                worker);
        historyService = new HistoryServiceApi(state, history, peers, worker);
        findings.register(metrics);
        metrics.register(
                Metric.POLICY_VIOLATIONS,
                () -> policies.violations(state.image()).size());
        metrics.register(Metric.MISSING_VOTERS, () -> voterShortage().missingCount());
        metrics.register(
                Metric.UNREACHABLE_LEADERS,
                () -> KafkaUnreachableLeaderFinder.of(state.image()).size());
        for (TransactionEndReason ending : TransactionEndReason.values()) {
            metrics.register(
                    Metric.ENDED_TRANSACTIONS,
                    ending.name().toLowerCase(Locale.ROOT),
                    () -> coordinators.transactionCoordinators().endedCount(ending));
        }
    }

    /** A broker that holds no replicas needs no store. */
    private DescribeHealthResponse withStore(DescribeHealthResponse observed, BrokerHooks hooks) {
        DescribeHealthResponse.Builder own = observed.toBuilder();
        if (!state.image().isControllerOnly(state.self())) {
            own.getStorageBuilder()
                    .addBrokers(hooks.ownStore().toBuilder()
                            .setBrokerId(state.self().value()));
        }
        return own.build();
    }

    private CompletableFuture<DescribeHealthResponse> withAges(
            DescribeHealthRequest request, CompletableFuture<DescribeHealthResponse> snapshot) {
        return request.getOwnStateOnly()
                ? snapshot
                : snapshot.thenApply(
                        all -> all.toBuilder().putAllSinceMs(findings.sinceMs()).build());
    }

    private VoterShortage voterShortage() {
        return VoterShortage.of(state.configuredVoters(), state.voters(), state.image());
    }

    void addTo(BrokerLifecycle lifecycle, EventLoop metadata, BrokerSettingsAnnouncer announcer) {
        lifecycle.addService(service);
        lifecycle.addService(diagnostics);
        lifecycle.addService(historyService);
        lifecycle.addMetrics(this::scrape);
        lifecycle.onStart(() -> start(metadata, announcer));
        lifecycle.onStop(StopStage.SERVICES, worker::close);
    }

    /** To be called before the session starts. */
    private void start(EventLoop metadata, BrokerSettingsAnnouncer announcer) {
        BrokerSession session = parts.session();
        session.addListener((before, now, records) -> {
            eventLog.changed(before, now, records, clock.wallMs());
            announcer.announce();
            Map<String, SettingValue> own = settings.ofBroker(now);
            LoggingSettingsApplier.OF_PROCESS.use(
                    own.get(OperationsSettingTable.LOGGING_LEVEL.key()).text(),
                    own.get(OperationsSettingTable.LOGGING_FORMAT.key()).text());
        });
        metadata.scheduleEvery(TICK_MS, () -> {
            eventLog.tick(session.image(), session.controller(), clock.wallMs());
            findings.tick();
            traffic.sample(session.image(), clock.nowMs());
            sampling.tick(clock.wallMs());
            announcer.announce();
        });
        metadata.scheduleEvery(KnownLogStarts.REFRESH_EVERY_MS, this::refreshLogStarts);
    }

    /** Tells the group coordinators which records of their unused offsets are deleted. A round ends within seconds. */
    private void refreshLogStarts() {
        try {
            worker.execute(() -> parts.coordinators().logStarts().refresh(leaders::starts));
        } catch (RejectedExecutionException stopping) {
            LOG.debug("the log starts are no longer refreshed: {}", stopping.getMessage());
        }
    }

    /** Returns all metrics. Blocks for up to five seconds while it queries the leaders for consumer lag. */
    private String scrape(HealthAndMetricsEndpoints.Detail detail) {
        ClusterImage image = parts.session().image();
        CompletableFuture<OpenTransactionMetrics> backlog =
                OpenTransactionMetrics.of(parts.registry().all());
        String lags = GroupLagCalculator.metrics(standings(), image, leaders);
        return metrics.scrape()
                + authorizer.requests().metrics()
                + authorizer.clients().metrics()
                + sickBrokers(image)
                + lags
                + backlogs.stream().map(BacklogSource::metrics).collect(Collectors.joining())
                + backlog.join().metrics(clock.wallMs())
                + (detail == HealthAndMetricsEndpoints.Detail.TOPICS ? traffic.metrics(image) : "");
    }

    /** Every broker reports on all, because a sick one may not answer its own scrape. */
    private static String sickBrokers(ClusterImage image) {
        MetricFamily family = new MetricFamily(Metric.IS_SICK);
        image.brokers().forEach((id, broker) -> family.add(broker.verdicts().isEmpty() ? 0 : 1, id.toString()));
        return family.text();
    }

    private void sampleHistory(long wallMs) {
        ClusterImage image = parts.session().image();
        history.recordTraffic(wallMs, traffic.sums(image));
        history.recordLatency(wallMs, metrics.commitMs(0.5), metrics.commitMs(0.99));
        history.recordProcess(wallMs, BrokerProcessInfo.cpuTime(), BrokerProcessInfo.heapUsedBytes());
        backlogs.forEach(source -> history.recordQueues(wallMs, source.sample()));
        history.recordLags(wallMs, GroupLagCalculator.of(standings(), image, leaders));
    }

    /**
     * Returns no groups if there is no controller. No leader confirms its offsets then, and the scrape that reports the
     * outage must not wait for them.
     */
    private List<GroupOffsetsSummary> standings() {
        return parts.session().controller().isPresent()
                ? parts.coordinators()
                        .offsetSummaries(clock.wallMs(), GROUPS_MS_MAX)
                        .join()
                : List.of();
    }
}
