package io.lograft.broker.app;

import io.lograft.broker.api.operations.ClusterProbeServiceApi;
import io.lograft.broker.api.remote.RemoteStorageServiceApi;
import io.lograft.broker.app.config.BrokerConfig;
import io.lograft.broker.app.config.ConfigException;
import io.lograft.broker.app.config.HostPort;
import io.lograft.broker.app.config.LoadedBrokerConfig;
import io.lograft.broker.app.disk.BrokerDirectoryLayout;
import io.lograft.broker.app.disk.DiskReserve;
import io.lograft.broker.app.disk.FileSystemLogDirectory;
import io.lograft.broker.app.listeners.GrpcAndHttpListeners;
import io.lograft.broker.app.listeners.KafkaListenerLifecycle;
import io.lograft.broker.app.listeners.ResourceLimitMetrics;
import io.lograft.broker.app.listeners.RestEndpoint;
import io.lograft.broker.app.listeners.VoterPortChecker;
import io.lograft.broker.app.member.BrokerIsolationMonitor;
import io.lograft.broker.app.member.BrokerReadiness;
import io.lograft.broker.app.member.BrokerReplicationStack;
import io.lograft.broker.app.member.BrokerStartWaitReporter;
import io.lograft.broker.app.member.KnownVotersFile;
import io.lograft.broker.app.member.MetadataImageLookup;
import io.lograft.broker.app.member.ReplicationStackSettingsFactory;
import io.lograft.broker.app.process.FileDescriptorBudget;
import io.lograft.broker.app.process.IdleMemoryReleaser;
import io.lograft.broker.app.process.OsNetworkThreadInspector;
import io.lograft.broker.app.process.ThreadPoolSizing;
import io.lograft.broker.app.remote.RemoteStorageAdminWiring;
import io.lograft.broker.app.remote.RemoteStorageWiring;
import io.lograft.broker.app.security.SecurityWiring;
import io.lograft.broker.app.services.CoordinatorServices;
import io.lograft.broker.app.services.GrpcServiceFactory;
import io.lograft.broker.app.services.ProduceAndFetchServices;
import io.lograft.broker.budget.MemoryBudgetCategory;
import io.lograft.broker.budget.MemoryPlan;
import io.lograft.broker.budget.SimpleApiLimits;
import io.lograft.broker.cluster.BrokerSession;
import io.lograft.broker.cluster.SettingChangeListener;
import io.lograft.broker.cluster.UncleanElectionAlarm;
import io.lograft.broker.concurrent.Clock;
import io.lograft.broker.concurrent.EventLoop;
import io.lograft.broker.concurrent.EventLoopGroup;
import io.lograft.broker.concurrent.PlatformThreadSource;
import io.lograft.broker.console.ConsoleAccessPolicy;
import io.lograft.broker.console.ConsoleHandler;
import io.lograft.broker.controller.BrokerLivenessSettings;
import io.lograft.broker.controller.ControllerNode;
import io.lograft.broker.controller.ControllerSettings;
import io.lograft.broker.controller.LocalBrokerInfo;
import io.lograft.broker.gateway.EmbeddedClientFactory;
import io.lograft.broker.gateway.EmbeddedConsumerMemoryBudget;
import io.lograft.broker.gateway.LogServiceApi;
import io.lograft.broker.group.runtime.GroupCoordinatorRuntime;
import io.lograft.broker.host.LockedLogDirectories;
import io.lograft.broker.host.LogDirectoryAdminHandler;
import io.lograft.broker.metrics.Metric;
import io.lograft.broker.metrics.MicrometerMetrics;
import io.lograft.broker.monitoring.BrokerProcessInfo;
import io.lograft.broker.remote.backup.ClusterBackupRuntime;
import io.lograft.broker.replica.compaction.Compactor;
import io.lograft.broker.service.ProbeTopicService;
import io.lograft.broker.service.ProduceSchemaValidation;
import io.lograft.broker.transaction.runtime.TransactionCoordinatorRuntime;
import io.lograft.broker.transport.BlockedThreadSocketCloser;
import io.lograft.broker.transport.GrpcTransport;
import io.lograft.metadata.control.BrokerSettings;
import io.lograft.metadata.control.SickBrokerDetectionSettings;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.ratis.VoterSet;
import io.lograft.metadata.setting.ReplicationSettingTable;
import io.lograft.metadata.setting.RetentionSettingTable;
import io.lograft.model.AddressText;
import io.lograft.model.BrokerId;
import io.lograft.model.FutureErrors;
import io.lograft.proto.v1.ProbeResponse;
import io.lograft.wire.CallTargetCheck;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A running broker, like Kafka's {@code BrokerServer}. It creates, wires, starts and stops all components.
 * {@link #start} returns once they run, and {@link BrokerReadiness} shows whether the controller has unfenced the
 * broker. Closing it performs a controlled shutdown, and blocks until that is done. Thread-safe.
 */
public final class BrokerNode implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(BrokerNode.class);
    private static final String LOOPBACK = "127.0.0.1";

    private static final long DRAIN_MS_MAX = 10_000;
    private static final long CONTROLLER_TRANSFER_MS_MAX = 3_000;
    private static final long STOP_MS_MAX = 20_000;
    private static final long HEALTH_MS = 100;
    private static final long RESERVE_CHECK_MS = 500;

    private final BrokerConfig config;
    private final BrokerSettings settings;
    private final ThreadPoolSizing sizing;
    private final MicrometerMetrics metrics = new MicrometerMetrics();
    private final SecurityWiring security;
    private final GrpcTransport transport;
    private final EventLoop metadataLoop;
    private final EventLoopGroup fetchLoops;
    private final PlatformThreadSource systemThreads;
    private final LockedLogDirectories storages;
    private final KnownVotersFile knownVoters;
    private final Executor votersWriter;
    private final BrokerReplicationStack member;
    private final BrokerSession session;
    private final List<Compactor> compactors;
    private final RemoteStorageWiring remote;
    private final RemoteStorageServiceApi storageService;
    private final ControllerNode controller;
    private final LogServiceApi logService;
    private final GrpcAndHttpListeners endpoints;
    private final GrpcServiceFactory.Parts serviceParts;
    private final ProduceAndFetchServices partitions;
    private final CoordinatorServices coordinators;
    private final KafkaListenerLifecycle kafka;
    private final RestEndpoint rest;
    private final MonitoringWiring insight;
    private final MirrorWiring mirrors;
    private final SchemaRegistryWiring schemas;
    private final BalancerWiring balance;
    private final ConsoleHandler console;

    /**
     * Starts a broker.
     *
     * @param fatal called when an invariant is broken or the storage fails; expected to end the process
     */
    public static BrokerNode start(LoadedBrokerConfig reading, Consumer<Throwable> fatal)
            throws IOException, ConfigException {
        BrokerNode node = new BrokerNode(reading, fatal);
        try {
            node.endpoints.start(
                    new CallTargetCheck(
                            reading.config().brokerId().value(),
                            () -> node.member.session().image().clusterId()),
                    node.partitions.leaderWaits(),
                    detail -> node.insight.scrape(detail)
                            + node.mirrors.runtime().metrics()
                            + node.rest.metrics()
                            + node.schemas
                                    .validation()
                                    .metrics(topic -> node.image().topic(topic).isPresent()),
                    node.console::addTo);
            node.security.start(node.metrics);
            node.schemas.start(node.metadataLoop, node.metrics, node.endpoints);
            node.metrics.register(
                    Metric.MEMORY_USED, MemoryBudgetCategory.QUEUES.label(), node.coordinators.queues()::usedBytes);
            node.metrics.register(
                    Metric.MEMORY_USED, MemoryBudgetCategory.MIRRORS.label(), node.mirrors.runtime()::usedBytes);
            node.rest.open(
                    node.endpoints, node.schemas.validation(), node.schemas.encoders(), node.metadataLoop.clock());
            BrokerSettingsAnnouncer announcer = new BrokerSettingsAnnouncer(node.config, node.serviceParts.session());
            node.insight.start(node.metadataLoop, announcer);
            node.balance.start(node.metrics);
            node.controller.startHealthChecks(node.member.vitals()::latest, node::healthSettings);
            new BrokerIsolationMonitor(node.member).start();
            new HeapBudgetUpdater(node.config, node.settings, node::image).start(node.metadataLoop);
            if (IdleMemoryReleaser.isEnabled()) {
                new IdleMemoryReleaser(
                                node.metrics::trafficBytes,
                                node.partitions.reader().buffers(),
                                node.member.writeBuffers(),
                                node.config.metadata().timings().electionMinMs(),
                                node.config.sessionTimeout().toMillis())
                        .start(node.systemThreads.loop("idle-memory", Clock.SYSTEM));
            }
            new ReplicationThrottleUpdater(node.member, node.metrics, node.balance::settings).start();
            VoterPortChecker.checkRaftListener(node.config);
            node.kafka.reserve(
                    node.serviceParts,
                    node.partitions,
                    node.coordinators,
                    node.security,
                    node.fetchLoops,
                    node.metrics);
            VoterPortChecker.warnOfStaleVoters(node.config, node.grpcPort());
            node.controller.start(new ControllerNode.Bootstrap(
                    node.config.metadata().bootstrap(), node.config.metadata().foundsAlone()));
            node.kafka.openWhenUnfenced(node.systemThreads.workers("listeners", 1), fatal);
            FoundingWait founding = new FoundingWait(node.metadataLoop);
            node.serviceParts.session().addListener(founding);
            node.member.start(CompletableFuture.allOf(announcer.roleKnown(), founding.ended()));
            new BrokerStartWaitReporter(node.member.readiness(), node.knownVoters::all, node.metadataLoop, LOG::warn)
                    .start();
            if (node.settings.get(RetentionSettingTable.CLEANER_ENABLED)) {
                node.compactors.forEach(Compactor::start);
            }

            node.kafka.keepAnnounced(node.metadataLoop, node.member.peers());
            node.kafka.disconnectClientsWhile(node.member.readiness()::isCutOff, node.metadataLoop);
            node.metadataLoop.scheduleEvery(
                    BlockedThreadSocketCloser.TICK_INTERVAL_MS,
                    () -> node.transport
                            .blockedSockets()
                            .tick(node.member.readiness().isBlocked()));
            node.metadataLoop.scheduleEvery(HEALTH_MS, node.endpoints::publishHealth);
            node.maintainReserves(BrokerDirectoryLayout.reserves(node.config));
            return node;
        } catch (IOException failed) {
            node.closeComponents();
            throw failed;
        }
    }

    /** The version of this build. */
    public static String version() {
        return BrokerProcessInfo.version();
    }

    private BrokerNode(LoadedBrokerConfig reading, Consumer<Throwable> fatal) throws IOException, ConfigException {
        config = reading.config();
        settings = reading.atStart();
        sizing = ThreadPoolSizing.ofThisProcess(config.network().threadsPerPool());
        security = new SecurityWiring(config, settings, this::image, sizing.writeLoops(), fatal);
        transport = security.transport();
        ResourceLimitMetrics.register(
                metrics,
                transport.admission(),
                config.storage().log().producerBudget(),
                config.groups().budget(),
                config.transactionalIds());
        BrokerDirectoryLayout.migrateMetadataDirectory(config);
        storages = LockedLogDirectories.open(
                config.brokerId(),
                FileSystemLogDirectory.of(
                        config.storage().directories(),
                        FileDescriptorBudget.openFiles(config.storage().openFilesMax())),
                task -> Thread.ofPlatform().name("open-log-directory").start(task));
        systemThreads = new PlatformThreadSource(transport.threads(), fatal);
        knownVoters = new KnownVotersFile(
                BrokerDirectoryLayout.quorum(config).dir(), config.metadata().voters());
        votersWriter = systemThreads.workers("known-voters", 1);
        member = new BrokerReplicationStack(
                ReplicationStackSettingsFactory.of(
                        config, settings, sizing.writeLoops(), storages, this::ownListener, knownVoters.all()),
                new BrokerReplicationStack.Environment(
                        systemThreads,
                        Clock.SYSTEM,
                        transport,
                        storages,
                        metrics,
                        new OsNetworkThreadInspector(transport.threads()),
                        this::healthSettings,
                        this::votersKnown,
                        fatal),
                BrokerReplicationStack.Interceptors.NONE);
        session = member.session();
        metadataLoop = member.loop();
        fetchLoops = systemThreads.networkLoops("fetch", sizing.loops(), member.clocks());
        Compactor.Stats compactions = new Compactor.Stats(metrics);
        compactors = compactors(compactions, fatal);
        remote = new RemoteStorageWiring(config, settings, member, systemThreads, metrics);
        controller = controllerNode(fatal);
        session.reportDigestFrom(controller::digest);
        BrokerReadiness readiness = member.readiness();
        readiness.noteFrom(this::note);
        readiness.addStopBlocker(controller::unusableVote);
        readiness.dependOnVoter(controller::formationBlockedReason, this::readinessBlockedReason);
        readiness.quorumWaitsFrom(controller::startupWaits);
        session.addListener(new UncleanElectionAlarm(config.brokerId(), metrics));
        session.addListener(new SettingLimitWarner(LOG::warn));
        BrokerGauges gauges = new BrokerGauges(metrics, config, session);
        gauges.ofPartitions(member.registry());
        gauges.ofStorage(member.registry(), storages, member.hosts(), member.clocks());
        member.repairs().scrubs().forEach(gauges::ofScrub);
        member.repairs().repairers().forEach(gauges::ofRepairs);
        gauges.ofMetadata(controller);
        EmbeddedClientFactory ownClients = new EmbeddedClientFactory(
                this::ownAddress, security.credentials(), config.operations().rack());
        EmbeddedConsumerMemoryBudget readBudget =
                new EmbeddedConsumerMemoryBudget(transport.admission().budgets());
        logService = new LogServiceApi(
                ownClients,
                security.renewalTickets().renewerWith(member.peers()),
                SimpleApiLimits.of(settings, config.heap().plan()),
                transport.admission().budgets(),
                readBudget,
                security.authorizer().requests().unserved(),
                fatal);
        followSettings();
        serviceParts = new GrpcServiceFactory.Parts(
                config,
                reading.resolver(),
                session,
                controller,
                member.registry(),
                member.followers(),
                new GrpcServiceFactory.Clients(
                        new MetadataImageLookup(session::image), member.peers(), localCoordinators()),
                new LogDirectoryAdminHandler(storages, member.hosts(), member.moves()));
        GrpcServiceFactory.Threads threads = new GrpcServiceFactory.Threads(
                metadataLoop,
                fetchLoops,
                systemThreads.loops("codec", sizing.loops(), member.clocks()),
                systemThreads.loops("queue", sizing.loops(), member.clocks()),
                systemThreads.taskLoop("redrive", member.clocks()));

        partitions = new ProduceAndFetchServices(serviceParts, threads, remote.reads(), this::schemaValidation);
        coordinators = new CoordinatorServices(serviceParts, partitions, threads.queue(), security::mayCopyDeadLetters);
        schemas = new SchemaRegistryWiring(
                serviceParts,
                partitions.offsets(),
                security,
                SchemaRegistryWiring.records(ownClients, readBudget, session),
                fatal);
        BackupRestoreWiring restores =
                new BackupRestoreWiring(serviceParts, partitions, coordinators, remote, systemThreads, schemas.store());
        ClusterBackupRuntime backups = restores.startBackups(metrics);
        storageService = new RemoteStorageAdminWiring(remote, settings, member, systemThreads)
                .service(serviceParts.state(), partitions.replicas(), backups, fatal);
        mirrors = MirrorWiring.of(
                serviceParts,
                partitions.reader().source(),
                coordinators,
                schemas.store(),
                security.authorizer(),
                fatal);
        balance = new BalancerWiring(serviceParts, systemThreads.loop("balancer", Clock.SYSTEM));
        insight = new MonitoringWiring(
                serviceParts,
                partitions,
                coordinators,
                security,
                schemas,
                member.repairs(),
                new HealthObserverWiring(config, member, security, compactions).observer(threads, mirrors.runtime()),
                storageService::ownStore,
                metrics,
                fatal);
        console = new ConsoleHandler(
                new ConsoleAccessPolicy(
                        config.operations().hasConsole(),
                        config.network().http().host(),
                        config.network().advertised().host(),
                        config.operations().consoleHosts(),
                        config.operations().takesRemoteChanges()),
                config.security().consoleSignOn(),
                security.httpAuthenticator(),
                ownClients,
                readBudget,
                config.operations().decoders());
        rest = new RestEndpoint(config, security, session, fatal);
        ProbeTopicService probeTopics = new ProbeTopicService(
                config.brokerId(), session::image, serviceParts.clientCommands(), config.topics(), metadataLoop);
        probeTopics.start();
        endpoints = new GrpcAndHttpListeners(
                config.network(),
                security,
                GrpcServiceFactory.of(
                        serviceParts,
                        partitions,
                        coordinators,
                        threads,
                        metrics,
                        List.of(
                                logService,
                                insight.service(),
                                mirrors.service(),
                                schemas.clientService(),
                                schemas.brokerService(),
                                balance.service(partitions.replicas()),
                                storageService,
                                restores.service(),
                                restores.backupService(backups),
                                insight.diagnostics(),
                                new ClusterProbeServiceApi(
                                        probeTopics,
                                        metadataLoop,
                                        () -> rest.describe().toBuilder()
                                                .mergeFrom(schemas.describeListener())
                                                .build()),
                                insight.historyService(),
                                security.service(serviceParts.clientCommands(), partitions.barrier()))),
                member.peers(),
                metrics,
                readiness,
                fatal);
        kafka = new KafkaListenerLifecycle(config, session, endpoints);
    }

    /** Returns why an unfenced broker is not ready yet, or an empty string. */
    private String readinessBlockedReason() {
        String ofVoter = controller.blockedReason(session.image().index());
        return ofVoter.isEmpty() ? kafka.blockedReason() : ofVoter;
    }

    private SickBrokerDetectionSettings healthSettings(ClusterImage image) {
        return SickBrokerDetectionSettings.of(settings.at(image));
    }

    private void votersKnown(VoterSet voters, Set<BrokerId> stalled) {
        controller.votersAnnounced(voters, stalled);
        votersWriter.execute(() -> knownVoters.store(voters.addresses()));
    }

    private ProduceSchemaValidation schemaValidation() {
        return schemas.validation();
    }

    private ClusterImage image() {
        return session.image();
    }

    /** The coordinators of groups and of transactions share their loops. */
    private TransactionCoordinatorRuntime.Local localCoordinators() {
        EventLoopGroup loops = systemThreads.loops("group", sizing.loops(), member.clocks());
        return new TransactionCoordinatorRuntime.Local(
                member.registry(),
                member.coordinatorPort(),
                groupCoordinators(loops),
                loops,
                member.clocks()::isTrusted);
    }

    private GroupCoordinatorRuntime groupCoordinators(EventLoopGroup loops) {
        GroupCoordinatorRuntime created = new GroupCoordinatorRuntime(
                loops,
                member.clocks()::isTrusted,
                session::image,
                config.groups().settings(),
                GroupFactory::create,
                security::mayRead,
                config.groups().budget());
        member.registry().watch(created);
        session.addListener(created::imageChanged);
        return created;
    }

    private List<Compactor> compactors(Compactor.Stats stats, Consumer<Throwable> fatal) {
        Compactor.Settings limits = Compactor.Settings.of(settings, config.heap().plan());
        return Compactor.forEach(member.hosts().replicasByDirectory(), limits, member.clocks(), stats, fatal);
    }

    private void followSettings() {
        MemoryPlan memory = config.heap().plan();
        session.addListener(
                new SettingChangeListener<>(settings, config.network()::connections, transport.admission()::reconfigure));
        session.addListener(
                new SettingChangeListener<>(settings, now -> SimpleApiLimits.of(now, memory), logService::limitTo));
        session.addListener(new SettingChangeListener<>(
                settings,
                now -> Compactor.Settings.of(now, memory),
                limits -> compactors.forEach(compactor -> compactor.limitTo(limits.bytesPerSecondMax()))));
        session.addListener(new SettingChangeListener<>(
                settings, now -> ReplicationStackSettingsFactory.maintenance(config, now), member::reconfigure));
    }

    private ControllerNode controllerNode(Consumer<Throwable> fatal) {
        return new ControllerNode(
                security.withVoterTls(BrokerDirectoryLayout.quorum(config)),
                ControllerSettings.of(
                        BrokerLivenessSettings.of(
                                config.sessionTimeout().toMillis(),
                                settings.get(ReplicationSettingTable.DISCONNECT_GRACE).toMillis()),
                        config.metadata().leaderReturn(),
                        config.metadata().electionWaitMs()),
                transport,
                member.peers(),
                new LocalBrokerInfo() {
                    @Override
                    public ProbeResponse identity() {
                        return session.identity()
                                .addAllKafkaAddresses(kafka.endpoints())
                                .setProtection(security.protection())
                                .build();
                    }

                    @Override
                    public CompletableFuture<Void> whenCaughtUp(long index) {
                        return session.whenCaughtUp(index);
                    }

                    @Override
                    public VoterSet knownVoters() {
                        return session.voters();
                    }
                },
                fatal);
    }

    /** Checks each disk reserve periodically on its own thread, so that a hung disk blocks nothing else. */
    private void maintainReserves(List<DiskReserve> reserves) {
        Map<DiskReserve, Long> lackingBytes = new HashMap<>();
        reserves.forEach(reserve -> scheduleReserveCheck(reserve, systemThreads.workers("reserve", 1), lackingBytes));
    }

    private void scheduleReserveCheck(DiskReserve reserve, Executor thread, Map<DiskReserve, Long> lackingBytes) {
        metadataLoop.schedule(
                RESERVE_CHECK_MS,
                () -> thread.execute(() -> {
                    long lacking = checkReserve(reserve);
                    metadataLoop.execute(() -> {
                        lackingBytes.put(reserve, lacking);
                        // The sum ignores which reserves share a disk. At worst, records are refused a little early.
                        member.hosts().withhold(lackingBytes.values().stream().reduce(0L, Long::sum));
                        scheduleReserveCheck(reserve, thread, lackingBytes);
                    });
                }));
    }

    private static long checkReserve(DiskReserve reserve) {
        try {
            return reserve.adjust();
        } catch (IOException unknown) {
            // A failed disk is detected by the next write to it.
            LOG.debug("cannot check the reserve of a disk: {}", unknown.toString());
            return 0;
        }
    }

    private String note() {
        return Stream.of(controller.note(), storages.note(), member.replicas().note(), security.note())
                .filter(text -> !text.isEmpty())
                .collect(Collectors.joining("; "));
    }

    /** The gRPC port that it listens at. */
    public int grpcPort() {
        return endpoints.grpcPort();
    }

    /** Where this process reaches its own gRPC port. */
    private InetSocketAddress ownListener() {
        HostPort listener = config.network().grpc();
        return InetSocketAddress.createUnresolved(listener.isAllInterfaces() ? LOOPBACK : listener.host(), grpcPort());
    }

    /** Returns the local gRPC address as text, for the internal clients behind the simple API and the console. */
    private String ownAddress() {
        InetSocketAddress own = ownListener();
        return AddressText.of(own.getHostString(), own.getPort());
    }

    /**
     * Performs a controlled shutdown: moves leaderships away, then flushes the logs and marks them as cleanly stopped.
     */
    @Override
    public void close() {
        LOG.info("broker {} is stopping", config.brokerId());
        endpoints.stopping();
        mirrors.runtime().close();
        await("drain", DRAIN_MS_MAX, member.drain());
        // No later step needs the controller, and the next controller finds this broker drained already.
        await(
                "hand-over of the controller",
                CONTROLLER_TRANSFER_MS_MAX + 1_000,
                controller.transferLeadership(CONTROLLER_TRANSFER_MS_MAX));

        kafka.stopAccepting();
        compactors.forEach(Compactor::close);
        await("clean stop of the logs", STOP_MS_MAX, member.stopCleanly());
        closeComponents();
        LOG.info("broker {} has stopped", config.brokerId());
    }

    private void await(String what, long msMax, Future<Void> done) {
        try {
            done.get(msMax, TimeUnit.MILLISECONDS);
        } catch (TimeoutException e) {
            LOG.warn("{} is not done after {} ms; continuing", what, msMax);
        } catch (ExecutionException e) {
            LOG.warn("{} failed: {}", what, String.valueOf(FutureErrors.unwrap(e)));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Closes all components, without a controlled shutdown. */
    private void closeComponents() {
        mirrors.runtime().close();
        logService.close();
        member.moves().close();
        member.links().close();
        session.close();
        compactors.forEach(Compactor::close);
        kafka.close();
        rest.close();
        console.close();
        schemas.close();
        endpoints.close();
        insight.close();
        controller.close();
        member.peers().close();
        security.close();
        storageService.close();
        remote.close();
        systemThreads.close();
        storages.close();
        transport.close();
        metrics.close();
    }
}
