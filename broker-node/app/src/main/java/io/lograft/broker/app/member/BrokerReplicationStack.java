package io.lograft.broker.app.member;

import io.lograft.broker.budget.HeapAccount;
import io.lograft.broker.budget.MemoryBudgetCategory;
import io.lograft.broker.cluster.BrokerSession;
import io.lograft.broker.cluster.BrokerSessionConfig;
import io.lograft.broker.cluster.IsrProposalSender;
import io.lograft.broker.cluster.LiveBrokerNotifier;
import io.lograft.broker.cluster.ReplicaDefaults;
import io.lograft.broker.cluster.ReplicaMetadataApplier;
import io.lograft.broker.cluster.session.BrokerSessionEffect;
import io.lograft.broker.cluster.session.BrokerSessionEvent;
import io.lograft.broker.concurrent.Clock;
import io.lograft.broker.concurrent.ClusterAgreedClock;
import io.lograft.broker.concurrent.EventLoop;
import io.lograft.broker.concurrent.EventLoopGroup;
import io.lograft.broker.concurrent.ThreadSource;
import io.lograft.broker.host.DirectoryMoveScheduler;
import io.lograft.broker.host.DirectoryReplicaHost;
import io.lograft.broker.host.HostedReplicas;
import io.lograft.broker.host.LockedLogDirectories;
import io.lograft.broker.host.LockedLogDirectory;
import io.lograft.broker.host.LogDirectoryRegistry;
import io.lograft.broker.host.MetadataCopyKeeper;
import io.lograft.broker.host.RepairService;
import io.lograft.broker.host.life.ReplicaLifecycleEffect;
import io.lograft.broker.host.life.ReplicaLifecycleEvent;
import io.lograft.broker.host.scrub.ScrubConfig;
import io.lograft.broker.log.buffer.WriteBufferConfig;
import io.lograft.broker.log.buffer.WriteBufferPool;
import io.lograft.broker.log.config.JournalConfig;
import io.lograft.broker.metrics.BrokerMetrics;
import io.lograft.broker.metrics.Metric;
import io.lograft.broker.replica.ReplicaEvent;
import io.lograft.broker.replica.ReplicaSettings;
import io.lograft.broker.replica.runtime.DiskSpaceBudget;
import io.lograft.broker.replica.runtime.DiskThreads;
import io.lograft.broker.replica.runtime.LocalReplicaRegistry;
import io.lograft.broker.replica.runtime.ReplicaControllerPort;
import io.lograft.broker.replica.runtime.ReplicaDependencies;
import io.lograft.broker.replica.runtime.ReplicaRuntime;
import io.lograft.broker.replica.runtime.RetentionSchedule;
import io.lograft.broker.replica.runtime.TransactionCoordinatorPort;
import io.lograft.broker.replica.transport.FollowerToLeaderStreams;
import io.lograft.broker.replica.transport.ReplicationServer;
import io.lograft.broker.statemachine.StateMachineInterceptor;
import io.lograft.broker.transport.BrokerChannelFactory;
import io.lograft.broker.transport.PeerChannels;
import io.lograft.broker.vitals.BrokerHealthSampler;
import io.lograft.broker.vitals.DiskProbe;
import io.lograft.broker.vitals.NetworkThreadInspector;
import io.lograft.broker.vitals.PeerReachabilityMonitor;
import io.lograft.metadata.command.DirectoryId;
import io.lograft.metadata.command.HealthVerdict;
import io.lograft.metadata.control.SickBrokerDetectionSettings;
import io.lograft.metadata.image.BrokerImage;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.ratis.VoterSet;
import io.lograft.model.BrokerId;
import io.lograft.model.TopicPartition;
import io.lograft.proto.v1.ReplicateRequest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Creates and connects the parts of a broker that replicate partitions: the controller session, log directories,
 * replicas and replication streams. It has no listeners. Threads, clocks, disks and the network are all injected, so
 * the simulator runs this same class. Thread-safe.
 */
public final class BrokerReplicationStack {

    /** The part of the broker's configuration that replication needs. */
    public record Settings(
            BrokerSessionConfig session,
            ReplicaDefaults defaults,
            ReplicaSettings replica,
            int partitionLoops,
            long diskReadBytes,
            HeapAccount diskReadHeap,
            JournalConfig journal,
            WriteBufferConfig writeBuffers,
            Maintenance maintenance) {}

    /** The intervals and limits of background work on logs. */
    public record Maintenance(
            int recoveryThreads,
            long checkpointMs,
            long retentionCheckMs,
            long moveBytesPerSecond,
            ScrubConfig scrub,
            long unclaimedRetentionMs) {}

    /**
     * The injected threads, clock, network, disks and callbacks.
     *
     * @param voters receives the voters of the metadata quorum, and those whose log has stalled
     * @param fatal called when the broker cannot continue; expected to end the process
     */
    public record Environment(
            ThreadSource threads,
            Clock clock,
            BrokerChannelFactory dialer,
            LockedLogDirectories storages,
            BrokerMetrics metrics,
            NetworkThreadInspector inspector,
            Function<ClusterImage, SickBrokerDetectionSettings> healthSettings,
            BiConsumer<VoterSet, Set<BrokerId>> voters,
            Consumer<Throwable> fatal) {}

    /** An {@link StateMachineInterceptor} for each kind of state machine. */
    public record Interceptors(
            StateMachineInterceptor<BrokerSessionEvent, BrokerSessionEffect> session,
            Function<TopicPartition, StateMachineInterceptor<ReplicaLifecycleEvent, ReplicaLifecycleEffect>> lifecycles,
            Function<DirectoryId, DirectoryReplicaHost.PartsFactory> replicas) {
        public static final Interceptors NONE = new Interceptors(
                StateMachineInterceptor.none(),
                name -> StateMachineInterceptor.none(),
                directory -> DirectoryReplicaHost.PartsFactory.PLAIN);
    }

    private final Settings settings;
    private final ClusterAgreedClock clocks;
    private final EventLoop loop;
    private final Map<DirectoryId, DiskProbe> diskProbes = new HashMap<>();
    private final List<WriteBufferPool> writeBuffers = new ArrayList<>();
    private final BrokerReadiness readiness;
    private final BrokerSession session;
    private final LocalReplicaRegistry registry = new LocalReplicaRegistry();
    private final TransactionCoordinatorPort coordinatorPort = new TransactionCoordinatorPort();
    private final PeerChannels peers;
    private final FollowerToLeaderStreams leaders;
    private final ReplicationServer followers;
    private final LogDirectoryRegistry hosts;
    private final HostedReplicas replicas;
    private final DirectoryMoveScheduler moves;
    private final RepairService repairs;
    private final MetadataCopyKeeper metadataCopies;
    private final BrokerStartup startup;
    private final PeerReachabilityMonitor links;
    private final BrokerHealthSampler vitals;
    private volatile CompletableFuture<Void> mayWrite = new CompletableFuture<>();

    /** Joins the parts; nothing is recovered or sent before {@link #start}. */
    public BrokerReplicationStack(Settings settings, Environment environment, Interceptors interceptors) {
        this.settings = settings;
        BrokerId self = settings.session().broker();
        clocks = new ClusterAgreedClock(environment.clock());
        loop = environment.threads().loop("metadata", environment.clock());
        readiness = new BrokerReadiness(self);
        BrokerSessionEventDispatcher relay =
                new BrokerSessionEventDispatcher(readiness, clocks, environment.voters(), environment.fatal());
        session = new BrokerSession(
                settings.session(), loop, environment.dialer().forHeartbeats(), relay, interceptors.session());
        readiness.verdictsFrom(() -> session.image().broker(self));
        readiness.laggingFrom(() -> RollingRestartReadinessCheck.describeLaggingReplicas(session.image(), self));
        readiness.addStopBlocker(() -> RollingRestartReadinessCheck.stopBlockedReason(session.image(), self));
        peers = new PeerChannels(
                environment.dialer(),
                () -> session.image().clusterId(),
                new MetadataImageLookup(session::image)::address);
        leaders = new FollowerToLeaderStreams(loop, peers, registry, this::hello);
        session.addListener(new LiveBrokerNotifier(self, leaders::keepOpen));
        followers = new ReplicationServer(session::clusterId, registry);
        registry.watch(new LocalReplicaRegistry.Watcher() {
            @Override
            public void added(ReplicaRuntime runtime) {}

            @Override
            public void removed(ReplicaRuntime runtime) {
                followers.forget(runtime.id());
            }
        });
        hosts = new LogDirectoryRegistry(loop, environment.storages(), environment.fatal());
        replicas = new HostedReplicas(session, loop, hosts, interceptors.lifecycles());
        moves = new DirectoryMoveScheduler(
                session,
                loop,
                hosts,
                replicas,
                environment.threads().workers("move", 1),
                settings.maintenance().moveBytesPerSecond());
        EventLoopGroup loops = environment.threads().networkLoops("partition", settings.partitionLoops(), clocks);
        List<DirectoryReplicaHost> directories = addDirectories(environment, loops, interceptors);
        environment
                .metrics()
                .register(
                        Metric.MEMORY_USED,
                        MemoryBudgetCategory.WRITE_BUFFERS.label(),
                        () -> writeBuffers.stream()
                                .mapToLong(WriteBufferPool::usedBytes)
                                .sum());
        environment
                .metrics()
                .register(
                        Metric.WRITE_BUFFERS,
                        () -> writeBuffers.stream()
                                .mapToLong(WriteBufferPool::bufferCount)
                                .sum());
        environment
                .metrics()
                .register(
                        Metric.WRITE_BUFFER_REFUSALS,
                        () -> writeBuffers.stream()
                                .mapToLong(WriteBufferPool::refusalCount)
                                .sum());
        links = new PeerReachabilityMonitor(
                loop,
                new PeerChannels(
                        environment.dialer().forHeartbeats(),
                        () -> session.image().clusterId(),
                        new MetadataImageLookup(session::image)::address));
        session.addListener(new LiveBrokerNotifier(self, links::watch));
        vitals = healthSampler(environment, loops, directories);
        session.reportVitalsFrom(vitals::sample);

        repairs = new RepairService(
                new RepairService.Context(session, loop, hosts, peers),
                environment.threads(),
                settings.maintenance().scrub());
        followers.verifyBy(repairs::verify);
        replicas.repairBy(repairs);
        ReplicaMetadataApplier feed = new ReplicaMetadataApplier(self, replicas, settings.defaults(), loop::checkIn);
        metadataCopies = new MetadataCopyKeeper(session, loop, hosts, relay::diverged);
        session.addListener(metadataCopies);
        session.reportLogsFrom(metadataCopies::report);
        startup = new BrokerStartup(
                session, loop, new BrokerStartup.Parts(hosts, replicas, feed, leaders, metadataCopies), readiness);
        WriteBufferConfig ofEachDirectory = settings.writeBuffers().dividedAmong(writeBuffers.size());
        writeBuffers.forEach(pool -> pool.configure(ofEachDirectory));
        relay.attach(startup);
    }

    private BrokerHealthSampler healthSampler(
            Environment environment, EventLoopGroup loops, List<DirectoryReplicaHost> directories) {
        BrokerId self = settings.session().broker();
        List<BrokerHealthSampler.PartitionLoop> watched = loops.all().stream()
                .map(each -> new BrokerHealthSampler.PartitionLoop(
                        each,
                        directories.stream().map(host -> host.contextOn(each)).toList()))
                .toList();
        return new BrokerHealthSampler(
                self,
                loop,
                new BrokerHealthSampler.Parts(
                        environment.storages(), diskProbes, watched, environment.inspector(), links),
                () -> environment.healthSettings().apply(session.image()),
                () -> session.image().broker(self).map(BrokerImage::verdicts).orElse(List.of()),
                this::areMostBrokersSick);
    }

    private boolean areMostBrokersSick() {
        return session.image().brokers().values().stream()
                .filter(BrokerImage::isLive)
                .flatMap(broker -> broker.verdicts().stream())
                .anyMatch(verdict -> verdict.stage() == HealthVerdict.Stage.WIDESPREAD);
    }

    private List<DirectoryReplicaHost> addDirectories(
            Environment environment, EventLoopGroup loops, Interceptors interceptors) {
        ThreadSource threads = environment.threads();
        List<DirectoryReplicaHost> added = new ArrayList<>();

        ReplicaControllerPort proposals =
                new IsrProposalSender(settings.session().broker(), session);
        DirectoryReplicaHost.Settings ofHosts = new DirectoryReplicaHost.Settings(
                settings.replica(),
                settings.maintenance().recoveryThreads(),
                new RetentionSchedule(settings.maintenance().retentionCheckMs(), clocks::isTrusted),
                settings.journal());
        for (LockedLogDirectory storage : environment.storages().opened()) {
            writeBuffers.add(storage.directory().writeBuffers());
            DiskSpaceBudget diskBudget = new DiskSpaceBudget();
            DiskThreads diskThreads = DiskThreads.start(
                    threads, environment.storages().opened().size(), settings.diskReadBytes(), settings.diskReadHeap());
            diskProbes.put(
                    storage.directoryId(), new DiskProbe(storage.directory().store(), diskThreads.flushes(), loop));
            ReplicaDependencies dependencies = new ReplicaDependencies(
                    followers,
                    leaders,
                    proposals,
                    diskThreads,
                    replicas.failuresOf(storage.directoryId()),
                    diskBudget,
                    environment.metrics(),
                    coordinatorPort);
            DirectoryReplicaHost.Setup setup = new DirectoryReplicaHost.Setup(
                    loops, threads, ofHosts, interceptors.replicas().apply(storage.directoryId()));
            added.add(new DirectoryReplicaHost(storage.directory(), setup, registry, dependencies));
            hosts.add(new LogDirectoryRegistry.Host(storage, added.getLast(), diskBudget));
        }
        return added;
    }

    private ReplicateRequest.Hello hello() {
        return ReplicateRequest.Hello.newBuilder()
                .setClusterId(session.clusterId())
                .setBrokerId(settings.session().broker().value())
                .setBrokerEpoch(session.brokerEpoch())
                .build();
    }

    /** Recovers the logs, registers with the controller, and requests unfencing. */
    public void start() {
        start(CompletableFuture.completedFuture(null), CompletableFuture.completedFuture(null));
    }

    /**
     * Registers with the controller. It recovers the logs once {@code mayWrite} completes, and requests unfencing once
     * {@code mayJoin} does.
     */
    public void start(CompletableFuture<Void> mayWrite, CompletableFuture<Void> mayJoin) {
        this.mayWrite = mayWrite;
        vitals.start();
        startup.begin(settings.defaults().log(), mayWrite, mayJoin);
        mayWrite.thenRun(this::startMaintenance);
    }

    /**
     * Completes when the session has its first metadata, which proves that the cluster is at a version at which this build
     * serves. To be called before {@link #start}, so that the recovery is queued before any replica is.
     */
    public CompletableFuture<Void> firstMetadata() {
        CompletableFuture<Void> arrived = new CompletableFuture<>();
        session.addListener((before, now, records) -> arrived.complete(null));
        return arrived;
    }

    private void startMaintenance() {
        loop.scheduleEvery(settings.maintenance().checkpointMs(), hosts::checkpoint);
        long unclaimedMs = settings.maintenance().unclaimedRetentionMs();
        loop.scheduleEvery(Math.clamp(unclaimedMs, 1_000, 60_000), () -> {
            if (clocks.isTrusted()) {
                replicas.deleteUnclaimedUpTo(clocks.wallMs() - unclaimedMs);
            }
        });
        repairs.start();
    }

    /** Applies those limits of background work that can change while the broker runs. One thread at a time. */
    public void reconfigure(Maintenance maintenance) {
        moves.limitTo(maintenance.moveBytesPerSecond());
        repairs.reconfigure(maintenance.scrub());
    }

    /** Has the leaders send their high watermarks, and moves the leaderships away. See {@link BrokerSession#drain}. */
    public CompletableFuture<Void> drain() {
        registry.all().forEach(replica -> replica.deliver(ReplicaEvent.DrainStarted.INSTANCE));
        return session.drain();
    }

    /** Ends moves and replication, and closes the logs; to be called after {@link #drain}. */
    public CompletableFuture<Void> stopCleanly() {
        readiness.disconnecting();
        repairs.stop();
        moves.close();
        leaders.close();
        if (mayWrite.cancel(false)) {
            return CompletableFuture.completedFuture(null);
        }
        // The write is queued before the logs are closed, on the same threads.
        var unused = metadataCopies.write();
        return replicas.stopCleanly();
    }

    /** The metadata loop. */
    public EventLoop loop() {
        return loop;
    }

    public BrokerReadiness readiness() {
        return readiness;
    }

    /** Returns true once the cluster's metadata is known to be no older than this broker's logs. Any thread. */
    public boolean hasAcceptedMetadata() {
        return metadataCopies.hasAcceptedMetadata();
    }

    public ClusterAgreedClock clocks() {
        return clocks;
    }

    public BrokerSession session() {
        return session;
    }

    public LocalReplicaRegistry registry() {
        return registry;
    }

    /** Returns the interface through which local partitions call transaction coordinators. */
    public TransactionCoordinatorPort coordinatorPort() {
        return coordinatorPort;
    }

    public PeerChannels peers() {
        return peers;
    }

    public FollowerToLeaderStreams leaders() {
        return leaders;
    }

    public ReplicationServer followers() {
        return followers;
    }

    public LogDirectoryRegistry hosts() {
        return hosts;
    }

    public HostedReplicas replicas() {
        return replicas;
    }

    public DirectoryMoveScheduler moves() {
        return moves;
    }

    public PeerReachabilityMonitor links() {
        return links;
    }

    public BrokerHealthSampler vitals() {
        return vitals;
    }

    public RepairService repairs() {
        return repairs;
    }
}
