package io.lograft.broker.app;

import io.grpc.BindableService;
import io.lograft.broker.access.Gatekeeper;
import io.lograft.broker.api.offsets.OffsetQueries;
import io.lograft.broker.api.operations.DiagnosticsServiceApi;
import io.lograft.broker.api.operations.HistoryServiceApi;
import io.lograft.broker.api.operations.LeaderQuestions;
import io.lograft.broker.api.operations.OperationsServiceApi;
import io.lograft.broker.app.logging.LoggingSettings;
import io.lograft.broker.app.security.NodeSecurity;
import io.lograft.broker.app.services.CoordinatorServices;
import io.lograft.broker.app.services.NodeServices;
import io.lograft.broker.app.services.PartitionServices;
import io.lograft.broker.cluster.BrokerSession;
import io.lograft.broker.concurrent.Clock;
import io.lograft.broker.concurrent.EventLoop;
import io.lograft.broker.concurrent.ThreadPerTask;
import io.lograft.broker.concurrent.Workers;
import io.lograft.broker.group.GroupStanding;
import io.lograft.broker.host.Scrubs;
import io.lograft.broker.http.HttpEndpoints;
import io.lograft.broker.metrics.Metric;
import io.lograft.broker.metrics.MetricFamily;
import io.lograft.broker.metrics.MicrometerMetrics;
import io.lograft.broker.monitoring.GroupLags;
import io.lograft.broker.monitoring.HistoryRecorder;
import io.lograft.broker.monitoring.Journal;
import io.lograft.broker.monitoring.OwnProcess;
import io.lograft.broker.monitoring.TopicTraffic;
import io.lograft.broker.monitoring.TransactionBacklog;
import io.lograft.broker.monitoring.UnreachableLeaders;
import io.lograft.broker.monitoring.VoterShortage;
import io.lograft.broker.queue.runtime.QueueLeaders;
import io.lograft.broker.service.ClusterState;
import io.lograft.broker.service.SettingSources;
import io.lograft.broker.service.policy.PolicyGuard;
import io.lograft.broker.transaction.TransactionEnding;
import io.lograft.broker.transport.PeerCalls;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.setting.OperationsSettingTable;
import io.lograft.model.SettingValue;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Creates and connects a broker's monitoring: the metrics scrape, the event log, the metrics history, and the
 * operations and diagnostics services. It also applies dynamic logging settings.
 */
final class NodeInsight implements AutoCloseable {
    private static final long LOOK_MS = 1_000;
    private static final long GROUPS_MS_MAX = 1_000;

    private final NodeServices.Parts parts;
    private final ClusterState state;
    private final MicrometerMetrics metrics;
    private final Journal journal = new Journal();
    private final Clock clock = Clock.SYSTEM;
    private final TopicTraffic traffic;
    private final SettingSources settings;
    private final LeaderQuestions leaders;
    private final QueueLeaders queues;
    private final Workers worker;
    private final OperationsServiceApi service;
    private final Gatekeeper gatekeeper;
    private final DiagnosticsServiceApi diagnostics;
    private final HistoryRecorder history = new HistoryRecorder(clock.wallMs());
    private final HistorySampling sampling = new HistorySampling(this::sampleHistory);
    private final HistoryServiceApi historyService;

    NodeInsight(
            NodeServices.Parts parts,
            PartitionServices partitions,
            CoordinatorServices coordinators,
            NodeSecurity security,
            Scrubs scrubs,
            MicrometerMetrics metrics,
            Consumer<Throwable> fatal) {
        this.parts = parts;
        this.state = parts.state();
        this.metrics = metrics;
        settings = parts.settings();
        queues = coordinators.queues();
        traffic = new TopicTraffic(parts.registry(), clock.nowMs());
        worker = new Workers("operations", 1, fatal);
        PeerCalls peers = parts.peers();
        leaders = new LeaderQuestions(
                parts.state(), new OffsetQueries(partitions.replicas(), parts.facts(), partitions.offsets()), peers);
        PolicyGuard policies = parts.policies();
        service = new OperationsServiceApi(
                new OperationsServiceApi.Knowledge(
                        parts.state(), journal, settings, partitions.replicas(), policies, scrubs::damaged),
                parts.clientCommands(),
                security::upgradeObstacle,
                peers,
                worker);
        gatekeeper = security.gatekeeper();
        OwnReport report = new OwnReport(
                state.self(),
                () -> settings.ofBroker(state.image()),
                journal,
                () -> scrape(HttpEndpoints.Detail.TOPICS),
                new ThreadPerTask("report", fatal));
        diagnostics = new DiagnosticsServiceApi(state, gatekeeper.clients(), report::gather, peers, worker);
        historyService = new HistoryServiceApi(state, history, peers, worker);
        metrics.register(Metric.OLDEST_PROBLEM, () -> journal.oldestProblemMs(clock.wallMs()) / 1_000.0);
        metrics.register(
                Metric.POLICY_VIOLATIONS,
                () -> policies.violations(state.image()).size());
        metrics.register(Metric.MISSING_VOTERS, () -> voterShortage().missingCount());
        metrics.register(
                Metric.UNREACHABLE_LEADERS,
                () -> UnreachableLeaders.of(state.image()).size());
        for (TransactionEnding ending : TransactionEnding.values()) {
            metrics.register(
                    Metric.ENDED_TRANSACTIONS,
                    ending.name().toLowerCase(Locale.ROOT),
                    () -> coordinators.transactionCoordinators().endedCount(ending));
        }
    }

    private VoterShortage voterShortage() {
        return VoterShortage.of(state.configuredVoters(), state.voters(), state.image());
    }

    /** To be called before the session starts. */
    void start(EventLoop metadata, SettingsAnnouncer announcer) {
        BrokerSession session = parts.session();
        session.addListener((before, now, records) -> {
            journal.changed(before, now, records, clock.wallMs());
            announcer.announce();
            Map<String, SettingValue> own = settings.ofBroker(now);
            LoggingSettings.OF_PROCESS.use(
                    own.get(OperationsSettingTable.LOGGING_LEVEL.key()).text(),
                    own.get(OperationsSettingTable.LOGGING_FORMAT.key()).text());
        });
        metadata.scheduleEvery(LOOK_MS, () -> {
            journal.look(session.image(), session.controller(), clock.wallMs());
            journal.lookAtVoters(voterShortage(), clock.wallMs());
            traffic.sample(session.image(), clock.nowMs());
            sampling.look(clock.wallMs());
            announcer.announce();
        });
    }

    BindableService diagnostics() {
        return diagnostics;
    }

    BindableService service() {
        return service;
    }

    /** Returns all metrics. Blocks for up to five seconds while it queries the leaders for consumer lag. */
    String scrape(HttpEndpoints.Detail detail) {
        ClusterImage image = parts.session().image();
        CompletableFuture<TransactionBacklog> backlog =
                TransactionBacklog.of(parts.registry().all());
        String lags = GroupLags.metrics(standings(), image, leaders);
        return metrics.scrape()
                + gatekeeper.requests().metrics()
                + gatekeeper.clients().metrics()
                + sickBrokers(image)
                + lags
                + queues.metrics().join()
                + backlog.join().metrics(clock.wallMs())
                + (detail == HttpEndpoints.Detail.TOPICS ? traffic.metrics(image) : "");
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
        history.recordProcess(wallMs, OwnProcess.cpuTime(), OwnProcess.heapUsedBytes());
        history.recordQueues(
                wallMs,
                queues.samples().join().stream()
                        .map(one -> new HistoryRecorder.QueueBacklog(
                                one.queue(),
                                one.partition().topic(),
                                one.status().lag(),
                                one.status().oldestAgeMs(),
                                one.status().dead()))
                        .toList());
        history.recordLags(wallMs, GroupLags.of(standings(), image, leaders));
    }

    /**
     * Returns no groups if there is no controller. No leader confirms its offsets then, and the scrape that reports the
     * outage must not wait for them.
     */
    private List<GroupStanding> standings() {
        return parts.session().controller().isPresent()
                ? parts.coordinators().standings(GROUPS_MS_MAX).join()
                : List.of();
    }

    BindableService historyService() {
        return historyService;
    }

    @Override
    public void close() {
        worker.close();
    }
}
