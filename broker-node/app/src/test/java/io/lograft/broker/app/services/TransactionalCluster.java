package io.lograft.broker.app.services;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.BindableService;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import io.lograft.broker.api.ClusterFixture;
import io.lograft.broker.budget.GroupCoordinatorMemoryBudget;
import io.lograft.broker.budget.TransactionalIdMemoryBudget;
import io.lograft.broker.concurrent.Clock;
import io.lograft.broker.concurrent.EventLoop;
import io.lograft.broker.concurrent.EventLoopGroup;
import io.lograft.broker.concurrent.ThreadSource;
import io.lograft.broker.coordinator.CoordinatorTopic;
import io.lograft.broker.group.GroupCoordinatorSettings;
import io.lograft.broker.group.classic.ClassicGroup;
import io.lograft.broker.group.runtime.GroupCoordinatorRuntime;
import io.lograft.broker.host.BareHost;
import io.lograft.broker.host.DirectoryReplicaHost;
import io.lograft.broker.log.config.CleanupConfig;
import io.lograft.broker.log.config.CompactionConfig;
import io.lograft.broker.log.config.LogConfig;
import io.lograft.broker.log.config.RetentionConfig;
import io.lograft.broker.log.directory.LogDirectory;
import io.lograft.broker.log.io.FaultyFileStore;
import io.lograft.broker.metrics.BrokerMetrics;
import io.lograft.broker.replica.CommitModes;
import io.lograft.broker.replica.ElectionState;
import io.lograft.broker.replica.PartitionLeaderAndIsr;
import io.lograft.broker.replica.runtime.CollectedFailures;
import io.lograft.broker.replica.runtime.DesiredReplicaState;
import io.lograft.broker.replica.runtime.DiskSpaceBudget;
import io.lograft.broker.replica.runtime.DiskThreads;
import io.lograft.broker.replica.runtime.LocalReplicaRegistry;
import io.lograft.broker.replica.runtime.RemoteLogConfigAndRange;
import io.lograft.broker.replica.runtime.ReplicaDependencies;
import io.lograft.broker.replica.runtime.ReplicaRuntime;
import io.lograft.broker.replica.runtime.TransactionCoordinatorPort;
import io.lograft.broker.replica.runtime.UnansweredProposals;
import io.lograft.broker.replica.transport.FollowerToLeaderStreams;
import io.lograft.broker.replica.transport.ReplicationServer;
import io.lograft.broker.service.PartitionLeaderLookup;
import io.lograft.broker.service.ProduceBatchDispatcher;
import io.lograft.broker.service.ProduceBatchDispatcherFixture;
import io.lograft.broker.transaction.TransactionSettings;
import io.lograft.broker.transaction.runtime.TransactionCoordinatorRuntime;
import io.lograft.broker.transaction.service.TransactionCoordinatorService;
import io.lograft.broker.transport.PeerChannels;
import io.lograft.broker.validation.ProduceRules;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.TopicDefaults;
import io.lograft.metadata.control.ConfiguredTopicDefaults;
import io.lograft.metadata.image.PartitionImage;
import io.lograft.metadata.image.TopicImage;
import io.lograft.metadata.setting.RetentionSettingTable;
import io.lograft.model.BrokerId;
import io.lograft.model.ErrorCode;
import io.lograft.model.FlushMode;
import io.lograft.model.InternalTopic;
import io.lograft.model.OffsetGaps;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import io.lograft.model.TopicPartition;
import io.lograft.proto.v1.ReplicateRequest;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Three brokers with real logs, coordinators and calls between them, on one loop in virtual time. Each partition has one
 * replica.
 */
class TransactionalCluster implements Clock {
    private static final long PATIENCE_MS = 30_000;

    final ClusterFixture metadata = new ClusterFixture();
    /** Calls to these brokers are lost without a trace. */
    final Set<BrokerId> silent = new HashSet<>();

    /** So are these requests. */
    Predicate<Object> isLost = request -> false;

    int callCount;
    final EventLoop loop =
            EventLoop.withoutThread("all", this, () -> this.hasWork = true).allowTasks();
    final EventLoopGroup loops = new OneLoop().loops("all", 1, this);
    private final Map<BrokerId, Member> members = new HashMap<>();
    private long nowMs = 1_700_000_000_000L;
    private long lastProducerId;
    private boolean hasWork;

    /** One broker. */
    record Member(
            FaultyFileStore disk,
            DirectoryReplicaHost host,
            LocalReplicaRegistry registry,
            DiskSpaceBudget diskBudget,
            GroupCoordinatorRuntime groups,
            TransactionCoordinatorRuntime coordinators,
            TransactionCoordinatorService transactions,
            ProduceBatchDispatcher intake,
            List<BindableService> ofOptions) {}

    static TransactionalCluster started() {
        TransactionalCluster cluster = new TransactionalCluster();
        cluster.startAll();
        return cluster;
    }

    final void startAll() {
        for (int id = 1; id <= 3; id++) {
            members.put(new BrokerId(id), start(new BrokerId(id), new FaultyFileStore()));
        }
    }

    /** Replaces each broker by one that knows only what is on its disk. */
    void restartAll() {
        Map<BrokerId, FaultyFileStore> disks = new HashMap<>();
        members.forEach((id, member) -> disks.put(id, member.disk().copy()));
        for (Member member : members()) {
            List.copyOf(member.registry().all())
                    .forEach(replica -> await(BareHost.beginStop(member.host(), replica.id())));
        }
        disks.forEach((id, disk) -> members.put(id, start(id, disk)));
        openReplicas();
    }

    private Member start(BrokerId self, FaultyFileStore disk) {
        LocalReplicaRegistry registry = new LocalReplicaRegistry();
        TransactionCoordinatorPort port = new TransactionCoordinatorPort();
        DiskSpaceBudget diskBudget = new DiskSpaceBudget();
        GroupCoordinatorRuntime groups = new GroupCoordinatorRuntime(
                loops,
                () -> true,
                metadata::image,
                GroupCoordinatorSettings.DEFAULT,
                (groupId, kind) -> new ClassicGroup(groupId),
                (reader, topic) -> true,
                GroupCoordinatorMemoryBudget.unlimited());
        registry.watch(groups);
        TransactionCoordinatorRuntime coordinators = TransactionCoordinatorRuntime.attach(
                new TransactionCoordinatorRuntime.Cluster(
                        self,
                        metadata::image,
                        () -> CompletableFuture.completedFuture(null),
                        broker -> Optional.of(new Link(broker)),
                        topic(InternalTopic.TRANSACTIONS),
                        topic(InternalTopic.OFFSETS)),
                new TransactionCoordinatorRuntime.Local(registry, port, groups, loops, () -> true),
                TransactionSettings.DEFAULT,
                TransactionalIdMemoryBudget.unlimited());
        PeerChannels noPeers = new PeerChannels(null, broker -> Optional.empty());
        ReplicaDependencies dependencies = new ReplicaDependencies(
                new ReplicationServer(() -> "cluster", registry),
                new FollowerToLeaderStreams(loop, noPeers, registry, ReplicateRequest.Hello::getDefaultInstance),
                new UnansweredProposals(reason -> {
                    throw new AssertionError(reason);
                }),
                DiskThreads.sharing(Runnable::run),
                new CollectedFailures(failure -> {
                    throw new AssertionError(failure);
                }),
                diskBudget,
                BrokerMetrics.NONE,
                port);
        DirectoryReplicaHost host =
                new DirectoryReplicaHost(directory(disk), BareHost.setup(loops, loop), registry, dependencies);
        await(host.recover(LogConfig.DEFAULTS));
        PartitionLeaderLookup none = partition ->
                new PartitionLeaderLookup.NotLeaderError(ErrorCode.NOT_LEADER, "elsewhere", Optional.empty(), -1);
        return new Member(
                disk,
                host,
                registry,
                diskBudget,
                groups,
                coordinators,
                new TransactionCoordinatorService(
                        coordinators,
                        groups,
                        registry,
                        () -> CompletableFuture.completedFuture(++lastProducerId),
                        metadata::image),
                new ProduceBatchDispatcher(
                        ProduceBatchDispatcherFixture.environment(registry, none, loops), 0, () -> {}),
                startOptions(self, registry));
    }

    /** Starts what a subclass adds to each broker, and returns its services for other brokers. */
    List<BindableService> startOptions(BrokerId self, LocalReplicaRegistry registry) {
        return List.of();
    }

    final Channel linkTo(BrokerId broker) {
        return new Link(broker);
    }

    private static LogDirectory directory(FaultyFileStore disk) {
        try {
            return LogDirectory.open(disk, "boot");
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    CoordinatorTopic topic(InternalTopic topic) {
        return new CoordinatorTopic(
                topic,
                metadata::image,
                metadata,
                new CoordinatorTopic.Settings(1, 1, 1 << 20, ConfiguredTopicDefaults.STANDARD));
    }

    TopicId createTopic(String name, int partitionCount) {
        return createTopic(name, partitionCount, Map.of());
    }

    TopicId createTopic(String name, int partitionCount, Map<String, String> settings) {
        TopicId id = new TopicId(7, metadata.image().index());
        metadata.carryOut(new MetadataCommand.CreateTopic(
                id, name, partitionCount, 1, new TreeMap<>(settings), TopicDefaults.STANDARD, 0, false, false, false));
        openReplicas();
        return id;
    }

    void deleteTopic(String name) {
        TopicImage topic = metadata.image().topic(name).orElseThrow();
        for (int number = 0; number < topic.partitions().size(); number++) {
            PartitionId id = new PartitionId(topic.id(), number);
            await(BareHost.beginDelete(leaderOf(id).host(), id, new TopicPartition(name, number)));
        }
        metadata.carryOut(new MetadataCommand.DeleteTopic(name, Optional.empty()));
    }

    /** Opens the replicas that the metadata name. */
    void openReplicas() {
        for (TopicImage topic : metadata.image().topics()) {
            for (int number = 0; number < topic.partitions().size(); number++) {
                PartitionId id = new PartitionId(topic.id(), number);
                if (leaderOf(id).registry().find(id).isEmpty()) {
                    DesiredReplicaState spec = spec(topic, id);
                    await(leaderOf(id).host().open(spec)).configure(spec);
                }
            }
        }
        pass(0);
    }

    private DesiredReplicaState spec(TopicImage topic, PartitionId id) {
        PartitionImage partition = metadata.image().partition(id).orElseThrow();
        BrokerId leader = new BrokerId(partition.leader());
        List<PartitionLeaderAndIsr.Member> replicas =
                List.of(new PartitionLeaderAndIsr.Member(leader, 1, true, false, true, false));
        return withoutRemoteStorage(
                id,
                new TopicPartition(topic.name(), id.partition()),
                RetentionSettingTable.RETENTION_MS
                        .ofTopic(topic.configs())
                        .map(ms -> LogConfig.DEFAULTS.withCleanup(CleanupConfig.withoutHolds(
                                true, false, new RetentionConfig(ms, -1), CompactionConfig.DEFAULTS)))
                        .orElse(LogConfig.DEFAULTS),
                ProduceRules.of(1 << 20),
                leaderAndIsr(
                        leader, 1, Optional.of(leader), partition.leaderEpoch(), 1, replicas, 1, FlushMode.COMMIT, -1),
                DesiredReplicaState.Joining.NONE,
                topic.internalTopic().isPresent());
    }

    Channel channelTo(BrokerId id) {
        return new Link(id);
    }

    Member member(BrokerId id) {
        return members.get(id);
    }

    Collection<Member> members() {
        return members.values();
    }

    Member leaderOf(PartitionId id) {
        return member(new BrokerId(metadata.image().partition(id).orElseThrow().leader()));
    }

    ReplicaRuntime replica(PartitionId id) {
        return leaderOf(id).registry().find(id).orElseThrow();
    }

    <T> T await(CompletableFuture<T> future) {
        long untilMs = nowMs + PATIENCE_MS;
        for (pass(0); !future.isDone() && nowMs < untilMs; ) {
            pass(10);
        }
        assertThat(future).isDone();
        return future.join();
    }

    public EventLoop taskLoop() {
        return loop;
    }

    void pass(long ms) {
        long untilMs = nowMs + ms;
        for (long idleMs = runAll(); nowMs < untilMs; idleMs = runAll()) {
            nowMs += Math.min(idleMs, untilMs - nowMs);
        }
    }

    /** Runs all that is due now, and returns the time until more is. */
    private long runAll() {
        long idleMs;
        do {
            hasWork = false;
            idleMs = loop.runBatch();
        } while (hasWork || idleMs == 0);
        return idleMs;
    }

    @Override
    public long nowMs() {
        return nowMs;
    }

    @Override
    public long wallMs() {
        return nowMs;
    }

    private final class OneLoop implements ThreadSource {
        @Override
        public EventLoop loop(String name, Clock clock) {
            return loop;
        }

        @Override
        public Executor workers(String name, int count) {
            return Runnable::run;
        }

        @Override
        public Executor helpers(String name, int count) {
            return Runnable::run;
        }
    }

    /** A channel that calls another broker's service directly. */
    private final class Link extends Channel {
        private final BrokerId to;

        Link(BrokerId to) {
            this.to = to;
        }

        @Override
        public String authority() {
            return "broker-" + to;
        }

        @Override
        @SuppressWarnings("unchecked") // Client and server have the same types for a method.
        public <Q, R> ClientCall<Q, R> newCall(MethodDescriptor<Q, R> method, CallOptions options) {
            callCount++;
            return new DirectCall<>(
                    (ServerMethodDefinition<Q, R>) Stream.concat(
                                    Stream.of(member(to).coordinators().peerService()), member(to).ofOptions().stream())
                            .map(service -> service.bindService().getMethod(method.getFullMethodName()))
                            .filter(Objects::nonNull)
                            .findFirst()
                            .orElseThrow(),
                    request -> silent.contains(to) || isLost.test(request));
        }
    }

    private static final class DirectCall<Q, R> extends ClientCall<Q, R> {
        private final ServerMethodDefinition<Q, R> served;
        private final Predicate<Object> loses;
        private boolean isLost;
        private ServerCall.Listener<Q> server;

        DirectCall(ServerMethodDefinition<Q, R> served, Predicate<Object> loses) {
            this.served = served;
            this.loses = loses;
        }

        @Override
        public void start(Listener<R> client, Metadata headers) {
            ServerCall<Q, R> call = new ServerCall<>() {
                @Override
                public void request(int count) {}

                @Override
                public void sendHeaders(Metadata sent) {}

                @Override
                public void sendMessage(R message) {
                    client.onMessage(message);
                }

                @Override
                public void close(Status status, Metadata trailers) {
                    client.onClose(status, trailers);
                }

                @Override
                public boolean isCancelled() {
                    return false;
                }

                @Override
                public MethodDescriptor<Q, R> getMethodDescriptor() {
                    return served.getMethodDescriptor();
                }
            };
            server = served.getServerCallHandler().startCall(call, headers);
        }

        @Override
        public void request(int count) {}

        @Override
        public void cancel(String message, Throwable cause) {
            server.onCancel();
        }

        @Override
        public void sendMessage(Q message) {
            isLost = loses.test(message);
            server.onMessage(message);
        }

        @Override
        public void halfClose() {
            if (!isLost) {
                server.onHalfClose();
            }
        }
    }

    /** Creates a specification without remote storage. */
    private static DesiredReplicaState withoutRemoteStorage(
            PartitionId id,
            TopicPartition name,
            LogConfig log,
            ProduceRules produce,
            PartitionLeaderAndIsr configuration,
            DesiredReplicaState.Joining joining,
            boolean isInternal) {
        return new DesiredReplicaState(
                id,
                name,
                log,
                produce,
                configuration,
                joining,
                isInternal,
                RemoteLogConfigAndRange.NONE,
                OffsetGaps.NONE);
    }

    /** Creates the configuration for a topic that was never renamed, with the commit mode COMMIT. */
    private static PartitionLeaderAndIsr leaderAndIsr(
            BrokerId self,
            long selfBrokerEpoch,
            Optional<BrokerId> leader,
            int leaderEpoch,
            int partitionEpoch,
            List<PartitionLeaderAndIsr.Member> replicas,
            int minimum,
            FlushMode flushMode,
            int lastUncleanEpoch) {
        return new PartitionLeaderAndIsr(
                self,
                selfBrokerEpoch,
                leader,
                leaderEpoch,
                partitionEpoch,
                replicas,
                minimum,
                flushMode,
                lastUncleanEpoch,
                0,
                CommitModes.COMMIT,
                ElectionState.NONE);
    }
}
