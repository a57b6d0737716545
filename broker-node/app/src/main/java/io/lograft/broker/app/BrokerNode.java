package io.lograft.broker.app;

import io.lograft.broker.app.config.BrokerConfig;
import io.lograft.broker.app.config.ConfigException;
import io.lograft.broker.app.config.HostPort;
import io.lograft.broker.app.config.LoadedBrokerConfig;
import io.lograft.broker.app.disk.BrokerDirectoryLayout;
import io.lograft.broker.app.disk.FileSystemLogDirectory;
import io.lograft.broker.app.extension.BrokerCore;
import io.lograft.broker.app.extension.BrokerExtension;
import io.lograft.broker.app.extension.BrokerHooks;
import io.lograft.broker.app.lifecycle.BrokerLifecycle;
import io.lograft.broker.app.lifecycle.StopStage;
import io.lograft.broker.app.listeners.GrpcAndHttpListeners;
import io.lograft.broker.app.listeners.KafkaListenerLifecycle;
import io.lograft.broker.app.listeners.ResourceLimitMetrics;
import io.lograft.broker.app.listeners.RestEndpoint;
import io.lograft.broker.app.listeners.VoterPortChecker;
import io.lograft.broker.app.member.BrokerReadiness;
import io.lograft.broker.app.member.BrokerReplicationStack;
import io.lograft.broker.app.member.BrokerStartWaitReporter;
import io.lograft.broker.app.member.KnownVotersFile;
import io.lograft.broker.app.member.MetadataImageLookup;
import io.lograft.broker.app.member.ReplicationStackSettingsFactory;
import io.lograft.broker.app.process.FileDescriptorBudget;
import io.lograft.broker.app.process.OsNetworkThreadInspector;
import io.lograft.broker.app.process.ThreadPoolSizing;
import io.lograft.broker.app.security.SecurityWiring;
import io.lograft.broker.app.services.CoordinatorServices;
import io.lograft.broker.app.services.GrpcServiceFactory;
import io.lograft.broker.app.services.ProduceAndFetchServices;
import io.lograft.broker.cluster.BrokerSession;
import io.lograft.broker.cluster.SettingChangeListener;
import io.lograft.broker.concurrent.Clock;
import io.lograft.broker.concurrent.EventLoop;
import io.lograft.broker.concurrent.EventLoopGroup;
import io.lograft.broker.concurrent.PlatformThreadSource;
import io.lograft.broker.controller.BrokerLivenessSettings;
import io.lograft.broker.controller.ControllerNode;
import io.lograft.broker.controller.ControllerSettings;
import io.lograft.broker.controller.LocalBrokerInfo;
import io.lograft.broker.gateway.read.NearestReplicaSource;
import io.lograft.broker.group.runtime.GroupCoordinatorRuntime;
import io.lograft.broker.host.LockedLogDirectories;
import io.lograft.broker.host.LogDirectoryAdminHandler;
import io.lograft.broker.metrics.MicrometerMetrics;
import io.lograft.broker.monitoring.BrokerProcessInfo;
import io.lograft.broker.replica.compaction.Compactor;
import io.lograft.broker.service.EffectiveSettingResolver;
import io.lograft.broker.transaction.runtime.TransactionCoordinatorRuntime;
import io.lograft.broker.transport.BlockedThreadSocketCloser;
import io.lograft.broker.transport.ConnectionAdmission;
import io.lograft.metadata.control.BrokerSettings;
import io.lograft.metadata.control.SickBrokerDetectionSettings;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.ratis.VoterSet;
import io.lograft.metadata.setting.ReplicationSettingTable;
import io.lograft.model.AddressText;
import io.lograft.model.BrokerId;
import io.lograft.model.FutureErrors;
import io.lograft.proto.v1.ProbeResponse;
import io.lograft.wire.CallTargetCheck;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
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
 * A running broker, like Kafka's {@code BrokerServer}. It creates the components, and each adds its start and stop to
 * the {@link BrokerLifecycle}.
 *
 * <p>{@link #start} returns once they run, and {@link BrokerReadiness} shows whether the controller has unfenced the
 * broker. Closing it performs a controlled shutdown, and blocks until that is done. Thread-safe.
 */
public final class BrokerNode implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(BrokerNode.class);
    private static final String LOOPBACK = "127.0.0.1";

    private static final long DRAIN_MS_MAX = 10_000;
    private static final long CONTROLLER_TRANSFER_MS_MAX = 3_000;
    private static final long STOP_MS_MAX = 20_000;
    private static final long HEALTH_MS = 100;

    private final BrokerLifecycle lifecycle = new BrokerLifecycle();
    private final MicrometerMetrics metrics = new MicrometerMetrics();
    private final OptionWiring options;
    private final BrokerConfig config;
    private final BrokerSettings settings;
    private final Consumer<Throwable> fatal;
    private final ThreadPoolSizing sizing;
    private final SecurityWiring security;
    private final LockedLogDirectories storages;
    private final PlatformThreadSource threads;
    private final KnownVotersFile knownVoters;
    private final Executor votersWriter;
    private final BrokerReplicationStack member;
    private final ControllerNode controller;
    private final GrpcAndHttpListeners endpoints;
    private final KafkaListenerLifecycle kafka;
    private final ProduceAndFetchServices partitions;

    /**
     * Starts a broker.
     *
     * @param extensions its options, of which it needs none
     * @param fatal called when an invariant is broken or the storage fails; expected to end the process
     */
    public static BrokerNode start(
            LoadedBrokerConfig reading, List<? extends BrokerExtension> extensions, Consumer<Throwable> fatal)
            throws IOException, ConfigException {
        BrokerNode node = new BrokerNode(reading, extensions, fatal);
        node.lifecycle.start();
        return node;
    }

    /** The version of this build. */
    public static String version() {
        return BrokerProcessInfo.version();
    }

    /** Creates all components. They start in the order in which they are added to the lifecycle here. */
    private BrokerNode(
            LoadedBrokerConfig reading, List<? extends BrokerExtension> extensions, Consumer<Throwable> fatal)
            throws IOException, ConfigException {
        this.fatal = fatal;
        options = new OptionWiring(extensions);
        config = reading.config();
        settings = reading.atStart();
        sizing = ThreadPoolSizing.ofThisProcess(config.network().threadsPerPool());
        lifecycle.onStart(() -> options.refuseUnusableStore(config));
        lifecycle.onStart(this::openListeners);
        lifecycle.onStop(StopStage.RESOURCES, metrics::close);
        security = new SecurityWiring(config, settings, this::image, sizing.writeLoops(), fatal);
        security.addTo(lifecycle, metrics);
        registerLimitMetrics();
        storages = openLogDirectories();
        lifecycle.onStop(StopStage.RESOURCES, storages::close);
        threads = new PlatformThreadSource(security.transport().threads(), fatal);
        lifecycle.onStop(StopStage.RESOURCES, threads::close);

        knownVoters = new KnownVotersFile(
                BrokerDirectoryLayout.quorum(config).dir(), config.metadata().voters());
        votersWriter = threads.workers("known-voters", 1);
        member = replicationStack();
        security.authorizer().awaitAcceptedMetadata(member::hasAcceptedMetadata);
        new ReplicationWiring(config, settings, member, storages).addTo(lifecycle, metrics);
        GrpcServiceFactory.Threads loops = serviceLoops();
        controller = controllerNode();
        addController();
        endpoints = new GrpcAndHttpListeners(
                config.network(), security, member.peers(), metrics, member.readiness(), fatal);
        kafka = new KafkaListenerLifecycle(config, member.session(), endpoints);

        GrpcServiceFactory.Parts parts = serviceParts(reading.resolver());
        BrokerHooks hooks = options.hooks();
        partitions = new ProduceAndFetchServices(
                parts, loops, hooks::tieredBatches, hooks::tieredTimes, hooks::produceValidation);
        CoordinatorServices coordinators = new CoordinatorServices(parts, partitions);
        EmbeddedClientWiring ownClients = new EmbeddedClientWiring(
                parts,
                security,
                new NearestReplicaSource(
                        parts.state(),
                        partitions.reader(),
                        metrics,
                        parts.peers().forReads()),
                this::ownAddress);
        options.addTo(new BrokerCore(
                parts,
                partitions,
                coordinators,
                loops.fetch(),
                security,
                endpoints,
                ownClients.clients(),
                ownClients.readBudget(),
                member,
                threads,
                metrics,
                lifecycle,
                hooks,
                fatal));
        ownClients.addTo(lifecycle, options, fatal);
        Compactor.Stats compactions = new Compactor.Stats(metrics);
        BrokerSettingsAnnouncer announcer = new BrokerSettingsAnnouncer(config, member.session());
        addFeatures(parts, coordinators, loops, compactions, announcer);
        addResourceLimits();
        GrpcServiceFactory.of(parts, partitions, coordinators, loops, metrics).forEach(lifecycle::addService);
        lifecycle.onStop(StopStage.SERVICES, endpoints::close);
        lifecycle.onStop(StopStage.FRONTS, kafka::close);

        lifecycle.onStart(() -> joinCluster(parts, coordinators, loops.fetch(), announcer));
        new CompactionWiring(settings, config.heap().plan(), member, compactions).addTo(lifecycle, fatal);
        lifecycle.onStart(this::followReadiness);
        lifecycle.onStart(() -> new DiskReserveMonitor(member.loop(), member.hosts())
                .start(BrokerDirectoryLayout.reserves(config), threads));
    }

    /** Adds the features that build on the partitions and the coordinators. They start before the broker joins. */
    private void addFeatures(
            GrpcServiceFactory.Parts parts,
            CoordinatorServices coordinators,
            GrpcServiceFactory.Threads loops,
            Compactor.Stats compactions,
            BrokerSettingsAnnouncer announcer) {
        lifecycle.addService(security.service(parts.clientCommands(), partitions.barrier()));
        BrokerHooks hooks = options.hooks();
        RestEndpoint rest = new RestEndpoint(config, security, member.session(), fatal);
        rest.addTo(
                lifecycle,
                endpoints,
                hooks.produceValidation(),
                hooks.restEncoders(),
                hooks.restRoutes(),
                member.loop().clock());
        new ClusterProbeWiring(parts, rest, hooks).addTo(lifecycle, member.loop());
        new MonitoringWiring(
                        parts,
                        partitions,
                        coordinators,
                        security,
                        options,
                        member.repairs(),
                        new HealthObserverWiring(config, member, security, compactions)
                                .observer(loops, hooks.healthSources()),
                        metrics,
                        fatal)
                .addTo(lifecycle, member.loop(), announcer);
        new BalancerWiring(parts, threads.loop("balancer", Clock.SYSTEM))
                .addTo(lifecycle, partitions.replicas(), metrics);
    }

    private void registerLimitMetrics() {
        ResourceLimitMetrics.register(
                metrics,
                security.transport().admission(),
                config.storage().log().producerBudget(),
                config.groups().budget(),
                config.transactionalIds());
    }

    private LockedLogDirectories openLogDirectories() throws IOException, ConfigException {
        BrokerDirectoryLayout.migrateMetadataDirectory(config);
        return LockedLogDirectories.open(
                config.brokerId(),
                FileSystemLogDirectory.of(
                        config.storage().directories(),
                        FileDescriptorBudget.openFiles(config.storage().openFilesMax())),
                task -> Thread.ofPlatform().name("open-log-directory").start(task));
    }

    private BrokerReplicationStack replicationStack() {
        return new BrokerReplicationStack(
                ReplicationStackSettingsFactory.of(
                        config, settings, sizing.writeLoops(), storages, this::ownListener, knownVoters.all()),
                new BrokerReplicationStack.Environment(
                        threads,
                        Clock.SYSTEM,
                        security.transport(),
                        storages,
                        metrics,
                        new OsNetworkThreadInspector(security.transport().threads()),
                        this::healthSettings,
                        this::votersKnown,
                        fatal),
                BrokerReplicationStack.Interceptors.NONE);
    }

    private GrpcServiceFactory.Threads serviceLoops() {
        return new GrpcServiceFactory.Threads(
                member.loop(),
                threads.networkLoops("fetch", sizing.loops(), member.clocks()),
                threads.loops("codec", sizing.loops(), member.clocks()));
    }

    private GrpcServiceFactory.Parts serviceParts(EffectiveSettingResolver resolver) {
        return new GrpcServiceFactory.Parts(
                config,
                resolver,
                member.session(),
                controller,
                member.registry(),
                member.followers(),
                new GrpcServiceFactory.Clients(
                        new MetadataImageLookup(member.session()::image), member.peers(), localCoordinators()),
                new LogDirectoryAdminHandler(storages, member.hosts(), member.moves()));
    }

    /** Connects the controller to the session, the readiness and the metrics. {@link #joinCluster} starts it. */
    private void addController() {
        member.session().reportDigestFrom(controller::digest);
        BrokerReadiness readiness = member.readiness();
        readiness.noteFrom(this::note);
        readiness.addStopBlocker(controller::unusableVote);
        readiness.dependOnVoter(controller::formationBlockedReason, this::readinessBlockedReason);
        readiness.quorumWaitsFrom(controller::startupWaits);
        new BrokerGauges(metrics, config, member.session()).ofMetadata(controller);
        lifecycle.onStart(() -> controller.startHealthChecks(member.vitals()::latest, this::healthSettings));
        lifecycle.onStop(StopStage.SERVICES, controller::close);
    }

    /** Keeps the limits of connections and memory up to date. */
    private void addResourceLimits() {
        ConnectionAdmission admission = security.transport().admission();
        member.session().addListener(new SettingLimitWarner(LOG::warn));
        member.session()
                .addListener(
                        new SettingChangeListener<>(settings, config.network()::connections, admission::reconfigure));
        lifecycle.onStart(() -> new HeapBudgetUpdater(config, this::image).start(member.loop()));
    }

    /** This precedes the components' starts, because they need the gRPC port and its services. */
    private void openListeners() throws IOException {
        endpoints.start(
                lifecycle.services(),
                new CallTargetCheck(config.brokerId().value(), () -> image().clusterId()),
                partitions.leaderWaits(),
                lifecycle::scrape,
                lifecycle::addRoutesTo);
    }

    /** Takes the remaining ports first, so that a broker which cannot have them has not touched the cluster. */
    private void joinCluster(
            GrpcServiceFactory.Parts parts,
            CoordinatorServices coordinators,
            EventLoopGroup fetchLoops,
            BrokerSettingsAnnouncer announcer)
            throws IOException {
        VoterPortChecker.checkRaftListener(config);
        kafka.reserve(
                parts,
                partitions,
                coordinators,
                security,
                fetchLoops,
                metrics,
                options.hooks().kafkaRequests());
        VoterPortChecker.warnOfStaleVoters(config, grpcPort());
        controller.start(new ControllerNode.Bootstrap(
                config.metadata().bootstrap(), config.metadata().foundsAlone()));
        kafka.openWhenUnfenced(threads.workers("listeners", 1), fatal);
        CompletableFuture<Void> mayWrite = new BrokerDirectoryLayout(config).mayBelongToOldCluster()
                ? member.firstMetadata()
                : CompletableFuture.completedFuture(null);
        member.start(mayWrite, announcer.roleKnown());
        new BrokerStartWaitReporter(member.readiness(), knownVoters::all, member.loop(), LOG::warn).start();
    }

    /** Starts the timers with which the listeners follow the broker's registration and readiness. */
    private void followReadiness() {
        EventLoop loop = member.loop();
        kafka.keepAnnounced(loop);
        kafka.disconnectClientsWhile(member.readiness()::isCutOff, loop);
        loop.scheduleEvery(
                BlockedThreadSocketCloser.TICK_INTERVAL_MS,
                () -> security.transport()
                        .blockedSockets()
                        .tick(member.readiness().isBlocked()));
        loop.scheduleEvery(HEALTH_MS, endpoints::publishHealth);
    }

    /** Returns why an unfenced broker is not ready yet, or an empty string. */
    private String readinessBlockedReason() {
        String ofVoter = controller.blockedReason(image().index());
        return ofVoter.isEmpty() ? kafka.blockedReason() : ofVoter;
    }

    private SickBrokerDetectionSettings healthSettings(ClusterImage image) {
        return SickBrokerDetectionSettings.of(settings.at(image));
    }

    private void votersKnown(VoterSet voters, Set<BrokerId> stalled) {
        controller.votersAnnounced(voters, stalled);
        votersWriter.execute(() -> knownVoters.store(voters.addresses()));
    }

    private ClusterImage image() {
        return member.session().image();
    }

    /** The coordinators of groups and of transactions share their loops. */
    private TransactionCoordinatorRuntime.Local localCoordinators() {
        EventLoopGroup loops = threads.loops("group", sizing.loops(), member.clocks());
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
                member.session()::image,
                config.groups().settings(),
                (groupId, kind) -> GroupFactory.create(groupId, kind, options.hooks()),
                security::maySee,
                config.groups().budget());
        member.registry().watch(created);
        member.session().addListener(created::imageChanged);
        return created;
    }

    private ControllerNode controllerNode() {
        BrokerSession session = member.session();
        return new ControllerNode(
                security.withVoterTls(BrokerDirectoryLayout.quorum(config)),
                ControllerSettings.of(
                        BrokerLivenessSettings.of(
                                config.sessionTimeout().toMillis(),
                                settings.get(ReplicationSettingTable.DISCONNECT_GRACE)
                                        .toMillis()),
                        config.metadata().leaderReturn(),
                        config.metadata().electionWaitMs()),
                security.transport(),
                member.peers(),
                new LocalBrokerInfo() {
                    @Override
                    public ProbeResponse identity() {
                        return session.identity()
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
        lifecycle.stopThrough(StopStage.BEFORE_DRAIN);
        await("drain", DRAIN_MS_MAX, member.drain());
        // No later step needs the controller, and the next controller finds this broker drained already.
        await(
                "hand-over of the controller",
                CONTROLLER_TRANSFER_MS_MAX + 1_000,
                controller.transferLeadership(CONTROLLER_TRANSFER_MS_MAX));

        kafka.stopAccepting();
        lifecycle.stopThrough(StopStage.BEFORE_LOGS_CLOSE);
        await("clean stop of the logs", STOP_MS_MAX, member.stopCleanly());
        lifecycle.stop();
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
}
