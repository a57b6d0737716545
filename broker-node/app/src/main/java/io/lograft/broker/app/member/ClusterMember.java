package io.lograft.broker.app.member;

import io.lograft.broker.cluster.BrokerSession;
import io.lograft.broker.cluster.LivePeers;
import io.lograft.broker.cluster.MetadataProposals;
import io.lograft.broker.cluster.ReplicaDefaults;
import io.lograft.broker.cluster.ReplicaFeed;
import io.lograft.broker.cluster.SessionConfig;
import io.lograft.broker.cluster.session.SessionEffect;
import io.lograft.broker.cluster.session.SessionEvent;
import io.lograft.broker.concurrent.Clock;
import io.lograft.broker.concurrent.ClockAgreement;
import io.lograft.broker.concurrent.EventLoop;
import io.lograft.broker.concurrent.EventLoopGroup;
import io.lograft.broker.concurrent.ThreadSource;
import io.lograft.broker.host.DirectoryHosts;
import io.lograft.broker.host.DirectoryMoves;
import io.lograft.broker.host.HostedReplicas;
import io.lograft.broker.host.LogStorage;
import io.lograft.broker.host.LogStorages;
import io.lograft.broker.host.ReplicaHost;
import io.lograft.broker.host.Scrubs;
import io.lograft.broker.host.life.LifeEffect;
import io.lograft.broker.host.life.LifeEvent;
import io.lograft.broker.host.scrub.ScrubConfig;
import io.lograft.broker.log.config.JournalConfig;
import io.lograft.broker.metrics.BrokerMetrics;
import io.lograft.broker.replica.ReplicaSettings;
import io.lograft.broker.replica.runtime.ClusterProposals;
import io.lograft.broker.replica.runtime.CoordinatorPort;
import io.lograft.broker.replica.runtime.DiskBudget;
import io.lograft.broker.replica.runtime.DiskThreads;
import io.lograft.broker.replica.runtime.JournalDriver;
import io.lograft.broker.replica.runtime.PartitionRegistry;
import io.lograft.broker.replica.runtime.Ports;
import io.lograft.broker.replica.runtime.RetentionPace;
import io.lograft.broker.replica.transport.LeaderConnections;
import io.lograft.broker.replica.transport.ReplicationServer;
import io.lograft.broker.statemachine.Interceptor;
import io.lograft.broker.transport.Dialer;
import io.lograft.broker.transport.PeerChannels;
import io.lograft.broker.vitals.LinkWatch;
import io.lograft.broker.vitals.VitalsSampler;
import io.lograft.metadata.command.DirectoryId;
import io.lograft.metadata.command.Feature;
import io.lograft.metadata.ratis.VoterSet;
import io.lograft.model.BrokerId;
import io.lograft.model.TopicPartition;
import io.lograft.proto.v1.ReplicateRequest;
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
public final class ClusterMember {

    /** The part of the broker's configuration that replication needs. */
    public record Settings(
            SessionConfig session,
            ReplicaDefaults defaults,
            ReplicaSettings replica,
            int partitionLoops,
            JournalConfig journal,
            Upkeep upkeep) {}

    /** The intervals and limits of background work on logs. */
    public record Upkeep(
            int recoveryThreads,
            long checkpointMs,
            long retentionCheckMs,
            long moveBytesPerSecond,
            ScrubConfig scrub) {}

    /**
     * The injected threads, clock, network, disks and callbacks.
     *
     * @param voters receives the voters of the metadata quorum, and those whose log has stalled
     * @param fatal called when the broker cannot continue; expected to end the process
     */
    public record Environment(
            ThreadSource threads,
            Clock clock,
            Dialer dialer,
            LogStorages storages,
            BrokerMetrics metrics,
            BiConsumer<VoterSet, Set<BrokerId>> voters,
            Consumer<Throwable> fatal) {}

    /** An {@link Interceptor} for each kind of state machine. */
    public record Interceptors(
            Interceptor<SessionEvent, SessionEffect> session,
            Function<TopicPartition, Interceptor<LifeEvent, LifeEffect>> lives,
            Function<DirectoryId, ReplicaHost.Cores> replicas) {
        public static final Interceptors NONE =
                new Interceptors(Interceptor.none(), name -> Interceptor.none(), directory -> ReplicaHost.Cores.PLAIN);
    }

    private final Settings settings;
    private final ClockAgreement clocks;
    private final EventLoop loop;
    private final BrokerReadiness readiness;
    private final BrokerSession session;
    private final PartitionRegistry registry = new PartitionRegistry();
    private final CoordinatorPort coordinatorPort = new CoordinatorPort();
    private final PeerChannels peers;
    private final LeaderConnections leaders;
    private final ReplicationServer followers;
    private final DirectoryHosts hosts;
    private final HostedReplicas replicas;
    private final DirectoryMoves moves;
    private final Scrubs scrubs;
    private final BrokerStartup startup;
    private final LinkWatch links;
    private final VitalsSampler vitals;

    /** Joins the parts; nothing is recovered or sent before {@link #start}. */
    public ClusterMember(Settings settings, Environment environment, Interceptors interceptors) {
        this.settings = settings;
        BrokerId self = settings.session().broker();
        clocks = new ClockAgreement(environment.clock());
        loop = environment.threads().loop("metadata", environment.clock());
        readiness = new BrokerReadiness(self);
        StartupRelay relay = new StartupRelay(readiness, clocks, environment.voters(), environment.fatal());
        session = new BrokerSession(
                settings.session(), loop, environment.dialer().undisturbed(), relay, interceptors.session());
        readiness.verdictsFrom(() -> session.image().broker(self));
        readiness.laggingFrom(() -> LaggingReplicas.describe(session.image(), self));
        readiness.alsoHoldsStops(() -> LaggingReplicas.danger(session.image(), self));
        peers = new PeerChannels(
                environment.dialer(), () -> session.image().clusterId(), new ImageFacts(session::image)::address);
        leaders = new LeaderConnections(loop, peers, registry, this::hello);
        session.addListener(new LivePeers(self, leaders::keepOpen));
        followers = new ReplicationServer(session::clusterId, registry);
        hosts = new DirectoryHosts(loop, environment.storages(), environment.fatal());
        replicas = new HostedReplicas(session, loop, hosts, interceptors.lives());
        moves = new DirectoryMoves(
                session,
                loop,
                hosts,
                replicas,
                environment.threads().workers("move", 1),
                settings.upkeep().moveBytesPerSecond());
        EventLoopGroup loops = environment.threads().networkLoops("partition", settings.partitionLoops(), clocks);
        addDirectories(environment, loops, interceptors);
        links = new LinkWatch(
                loop,
                new PeerChannels(
                        environment.dialer().undisturbed(),
                        () -> session.image().clusterId(),
                        new ImageFacts(session::image)::address));
        session.addListener(new LivePeers(self, links::watch));
        vitals = new VitalsSampler(loop, environment.storages(), loops.all(), links);
        session.reportVitalsFrom(vitals::sample);

        scrubs = new Scrubs(
                new Scrubs.Surroundings(session, loop, hosts, peers),
                environment.threads(),
                settings.upkeep().scrub());
        followers.verifyBy(scrubs::verify);
        replicas.repairBy(scrubs::offer);
        ReplicaFeed feed = new ReplicaFeed(self, replicas, settings.defaults());
        startup = new BrokerStartup(session, loop, new BrokerStartup.Parts(hosts, replicas, feed, leaders), readiness);
        relay.joined(startup);
    }

    private void addDirectories(Environment environment, EventLoopGroup loops, Interceptors interceptors) {
        ThreadSource threads = environment.threads();

        ClusterProposals proposals = new MetadataProposals(settings.session().broker(), session);
        ReplicaHost.Settings ofHosts = new ReplicaHost.Settings(
                settings.replica(),
                settings.upkeep().recoveryThreads(),
                new RetentionPace(settings.upkeep().retentionCheckMs(), clocks::isSound),
                new JournalDriver.Use(settings.journal(), () -> session.image().supports(Feature.JOURNAL)));
        for (LogStorage storage : environment.storages().opened()) {
            DiskBudget diskBudget = new DiskBudget();
            Ports ports = new Ports(
                    followers,
                    leaders,
                    proposals,
                    DiskThreads.start(threads, environment.storages().opened().size()),
                    replicas.failuresOf(storage.directoryId()),
                    diskBudget,
                    environment.metrics(),
                    coordinatorPort);
            ReplicaHost.Setup setup = new ReplicaHost.Setup(
                    loops, threads, ofHosts, interceptors.replicas().apply(storage.directoryId()));
            hosts.add(new DirectoryHosts.Host(
                    storage, new ReplicaHost(storage.directory(), setup, registry, ports), diskBudget));
        }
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
        start(CompletableFuture.completedFuture(null));
    }

    /** Recovers the logs and registers, but requests unfencing only once {@code mayJoin} completes. */
    public void start(CompletableFuture<Void> mayJoin) {
        vitals.start();
        startup.begin(settings.defaults().log(), mayJoin);
        loop.scheduleEvery(settings.upkeep().checkpointMs(), hosts::checkpoint);
        scrubs.start();
    }

    /** Ends moves and replication, and closes the logs; to be called after {@link BrokerSession#drain}. */
    public CompletableFuture<Void> stopCleanly() {
        scrubs.stop();
        moves.close();
        leaders.close();
        return replicas.stopCleanly();
    }

    /** The metadata loop. */
    public EventLoop loop() {
        return loop;
    }

    public BrokerReadiness readiness() {
        return readiness;
    }

    public ClockAgreement clocks() {
        return clocks;
    }

    public BrokerSession session() {
        return session;
    }

    public PartitionRegistry registry() {
        return registry;
    }

    /** Returns the interface through which local partitions call transaction coordinators. */
    public CoordinatorPort coordinatorPort() {
        return coordinatorPort;
    }

    public PeerChannels peers() {
        return peers;
    }

    public LeaderConnections leaders() {
        return leaders;
    }

    public ReplicationServer followers() {
        return followers;
    }

    public DirectoryHosts hosts() {
        return hosts;
    }

    public HostedReplicas replicas() {
        return replicas;
    }

    public DirectoryMoves moves() {
        return moves;
    }

    public LinkWatch links() {
        return links;
    }

    public VitalsSampler vitals() {
        return vitals;
    }

    public Scrubs scrubs() {
        return scrubs;
    }
}
