package io.lograft.broker.host;

import io.grpc.Channel;
import io.grpc.MethodDescriptor;
import io.lograft.broker.budget.HeapAccount;
import io.lograft.broker.cluster.LogDirectoryControllerLink;
import io.lograft.broker.concurrent.EventLoop;
import io.lograft.broker.host.scrub.ScrubConfig;
import io.lograft.broker.log.config.JournalConfig;
import io.lograft.broker.log.config.LogConfig;
import io.lograft.broker.log.io.AtomicFileIo;
import io.lograft.broker.log.io.DiskOperationTimer;
import io.lograft.broker.log.io.FaultyFileStore;
import io.lograft.broker.log.io.FileStore;
import io.lograft.broker.log.io.ForwardingStore;
import io.lograft.broker.log.io.LogFile;
import io.lograft.broker.metrics.BrokerMetrics;
import io.lograft.broker.replica.ReplicaEffect;
import io.lograft.broker.replica.ReplicaSettings;
import io.lograft.broker.replica.runtime.DesiredReplicaState;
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
import io.lograft.broker.sim.world.SimThreads;
import io.lograft.broker.sim.world.SimWorld;
import io.lograft.broker.statemachine.StateMachineInterceptor;
import io.lograft.broker.transport.PeerCalls;
import io.lograft.broker.transport.PeerChannels;
import io.lograft.metadata.command.BrokerRef;
import io.lograft.metadata.command.DirectoryId;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.MetadataCommandReply;
import io.lograft.metadata.control.MetadataCommandDispatcher;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.BrokerId;
import io.lograft.model.ErrorCode;
import io.lograft.model.PartitionId;
import io.lograft.proto.v1.ReplicateRequest;
import io.lograft.proto.v1.VerifyReplicaRequest;
import io.lograft.proto.v1.VerifyReplicaResponse;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

/** A broker's two log directories with their replicas, under virtual time. The test plays the metadata. */
final class HostFixture implements LogDirectoryControllerLink, ReplicaControllerPort {
    static final DirectoryReplicaHost.Settings SETTINGS = settings(() -> true);
    static final BrokerId SELF = new BrokerId(1);
    static final long BROKER_EPOCH = 5;

    final TestDisk first = new TestDisk(1);
    final TestDisk second = new TestDisk(2);
    /** The threads of these names stand still. */
    final Set<String> held = new HashSet<>();
    /** Reasons of new registrations and of hand-overs. */
    final List<String> requests = new ArrayList<>();

    final List<Throwable> fatal = new ArrayList<>();
    /** The controller never answers them. */
    final List<MetadataCommand> submitted = new ArrayList<>();

    Consumer<String> replicaFailures = reason -> {
        throw new AssertionError(reason);
    };
    ClusterImage image = ClusterImage.empty();
    boolean isClockSound = true;
    /** Whether a start gets as far as reporting its losses. */
    boolean isUnfenced = true;

    EventLoop metadataLoop;
    LocalReplicaRegistry registry;
    ReplicationServer followers;
    LogDirectoryRegistry hosts;
    HostedReplicas replicas;
    RepairService repairs;

    /** How the other brokers answer. By default they have no damage, and no batches either. */
    Function<VerifyReplicaRequest, CompletableFuture<VerifyReplicaResponse>> peers =
            request -> CompletableFuture.completedFuture(VerifyReplicaResponse.getDefaultInstance());

    private SimWorld world;

    /** A disk in memory that denies access to some paths. */
    static final class TestDisk implements ConfiguredLogDirectory {
        final FaultyFileStore files = new FaultyFileStore();
        DiskOperationTimer timer = new DiskOperationTimer(() -> 0);
        final DirectoryId id;
        Predicate<String> isDenied = path -> false;

        TestDisk(int number) {
            id = new DirectoryId(new UUID(1, number));
        }

        @Override
        public DiskOperationTimer timer() {
            return timer;
        }

        @Override
        public FileStore open() {
            files.crash(FaultyFileStore.Loss.NONE, 0);
            return new ForwardingStore(files) {
                @Override
                public LogFile open(String path, OpenMode mode) throws IOException {
                    return super.open(allowed(path), mode);
                }

                @Override
                public void rename(String from, String to) throws IOException {
                    super.rename(allowed(from), to);
                }

                @Override
                public boolean delete(String path) throws IOException {
                    return super.delete(allowed(path));
                }
            };
        }

        private String allowed(String path) throws AccessDeniedException {
            if (isDenied.test(path)) {
                throw new AccessDeniedException(path);
            }
            return path;
        }

        @Override
        public String bootId() {
            return "boot";
        }

        @Override
        public DirectoryId newId() {
            return id;
        }

        @Override
        public void link(String file, String secondName) throws IOException {
            if (files.exists(file) && !files.exists(secondName)) {
                AtomicFileIo.replace(files, secondName, AtomicFileIo.read(files, file));
            }
        }

        boolean isMarkedClean() {
            return files.exists(".clean-shutdown");
        }
    }

    private final class ScriptedPeers implements PeerCalls {
        @Override
        public Optional<Channel> channelTo(BrokerId broker) {
            return Optional.empty();
        }

        @Override
        public <Q, R> CompletableFuture<R> call(
                BrokerId broker, MethodDescriptor<Q, R> method, Q request, long timeoutMs) {
            return peers.apply((VerifyReplicaRequest) request)
                    .thenApply(response ->
                            method.parseResponse(response.toByteString().newInput()));
        }
    }

    /** Kills the former process, if there is one, and recovers the logs. */
    void start() throws IOException {
        world = new SimWorld(1, false);
        SimThreads threads = new SimThreads(world, held::contains);
        EventLoop loop = threads.loop("metadata", world.clock());
        metadataLoop = loop;
        LockedLogDirectories storages = LockedLogDirectories.open(SELF, List.of(first, second));
        registry = new LocalReplicaRegistry();
        followers = new ReplicationServer(() -> "cluster", registry);
        hosts = new LogDirectoryRegistry(loop, storages, fatal::add);
        replicas = new HostedReplicas(this, loop, hosts, name -> StateMachineInterceptor.none());
        DirectoryReplicaHost.Setup setup = new DirectoryReplicaHost.Setup(
                threads.loops("partition", 1, world.clock()),
                threads,
                settings(() -> isClockSound),
                DirectoryReplicaHost.PartsFactory.PLAIN);
        for (LockedLogDirectory storage : storages.opened()) {

            ReplicaDependencies dependencies = new ReplicaDependencies(
                    followers,
                    new FollowerToLeaderStreams(
                            loop,
                            new PeerChannels(null, peer -> Optional.empty()),
                            registry,
                            ReplicateRequest.Hello::getDefaultInstance),
                    this,
                    DiskThreads.start(threads, 2, 32 << 20, HeapAccount.NONE),
                    replicas.failuresOf(storage.directoryId()),
                    new DiskSpaceBudget(),
                    BrokerMetrics.NONE,
                    new TransactionCoordinatorPort());
            hosts.add(new LogDirectoryRegistry.Host(
                    storage,
                    new DirectoryReplicaHost(storage.directory(), setup, registry, dependencies),
                    dependencies.diskBudget()));
        }
        repairs = new RepairService(
                new RepairService.Context(this, loop, hosts, new ScriptedPeers()), threads, new ScrubConfig(0, 1_000));
        replicas.repairBy(repairs);
        replicas.recover(LogConfig.DEFAULTS);
        if (isUnfenced) {
            hosts.onEach(storage -> {
                storage.recordUnfenced("cluster", BROKER_EPOCH);
                storage.directory().folders().forgetMissingLogs(any -> true);
            });
        }
        pass(0);
    }

    private static DirectoryReplicaHost.Settings settings(BooleanSupplier isClockSound) {
        return new DirectoryReplicaHost.Settings(
                ReplicaSettings.DEFAULT.withReadsFromFollowers(),
                2,
                new RetentionSchedule(300_000, isClockSound),
                JournalConfig.ofSize(1 << 20));
    }

    void pass(long ms) {
        world.runUntil(world.nowMs() + ms);
    }

    void carryOut(MetadataCommand command) {
        long index = image.index() + 1;
        image = image.apply(
                index, MetadataCommandDispatcher.decide(image, index, command).records());
    }

    BrokerRef registeredSelf() {
        return image.broker(SELF).orElseThrow().ref();
    }

    void releaseThreads() {
        held.clear();
        pass(100);
    }

    /** The metadata want the replica in the first directory. */
    void configure(DesiredReplicaState spec) {
        replicas.configure(spec, first.id);
        pass(0);
    }

    void remove(DesiredReplicaState spec) {
        replicas.remove(spec.id(), spec.name());
        pass(0);
    }

    ReplicaRuntime running(DesiredReplicaState spec) {
        return registry.find(spec.id()).orElseThrow();
    }

    CompletableFuture<Void> checkpoint() {
        return afterAll(hosts.find(first.id).orElseThrow().replicas().checkpoint());
    }

    CompletableFuture<Void> stop() {
        return afterAll(replicas.stopCleanly());
    }

    private CompletableFuture<Void> afterAll(CompletableFuture<Void> outcome) {
        pass(0);
        return outcome;
    }

    @Override
    public ClusterImage image() {
        return image;
    }

    @Override
    public BrokerRef registration() {
        return new BrokerRef(SELF, BROKER_EPOCH);
    }

    @Override
    public long maxIndexAtStart() {
        return registeredSelf().epoch() - 1;
    }

    @Override
    public CompletableFuture<MetadataCommandReply> submit(MetadataCommand command) {
        submitted.add(command);
        return CompletableFuture.completedFuture(MetadataCommandReply.refused(ErrorCode.OUTCOME_UNKNOWN, "no answer"));
    }

    @Override
    public void registerAgain(String reason) {
        requests.add(reason);
    }

    @Override
    public void proposeIsr(PartitionId partition, ReplicaEffect.ProposeIsr proposal) {
        throw new AssertionError(proposal);
    }

    @Override
    public void requestLeadershipTransfer(PartitionId partition, ReplicaEffect.RequestLeadershipTransfer request) {
        requests.add(request.reason());
    }

    @Override
    public void reportMissingRecords(PartitionId partition, ReplicaEffect.ReportMissingRecords report) {
        replicaFailures.accept(report.reason());
    }

    @Override
    public void replicaFailed(PartitionId partition, String reason) {
        replicaFailures.accept(reason);
    }
}
