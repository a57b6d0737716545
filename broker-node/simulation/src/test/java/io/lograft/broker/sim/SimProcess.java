package io.lograft.broker.sim;

import io.grpc.BindableService;
import io.grpc.MethodDescriptor;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.lograft.broker.app.member.BrokerReplicationStack;
import io.lograft.broker.budget.HeapAccount;
import io.lograft.broker.cluster.BrokerSessionConfig;
import io.lograft.broker.cluster.ReplicaDefaults;
import io.lograft.broker.concurrent.EventLoop;
import io.lograft.broker.controller.SimulatedController;
import io.lograft.broker.host.LockedLogDirectories;
import io.lograft.broker.log.buffer.WriteBufferConfig;
import io.lograft.broker.log.config.JournalConfig;
import io.lograft.broker.log.config.LogConfig;
import io.lograft.broker.log.config.LogTailCacheBudget;
import io.lograft.broker.log.config.LogTailCacheConfig;
import io.lograft.broker.log.config.TopicTieredStorageConfig;
import io.lograft.broker.log.io.DiskOperationTimer;
import io.lograft.broker.log.journal.WriteAheadJournal;
import io.lograft.broker.metrics.BrokerMetrics;
import io.lograft.broker.replica.ReplicaSettings;
import io.lograft.broker.sim.queue.SimQueueHost;
import io.lograft.broker.sim.transaction.SimTransactionHost;
import io.lograft.broker.sim.world.SimThreads;
import io.lograft.broker.sim.world.SimWorld;
import io.lograft.broker.transport.BrokerChannelFactory;
import io.lograft.broker.validation.ProduceRules;
import io.lograft.metadata.command.BrokerAddress;
import io.lograft.metadata.control.SickBrokerDetectionSettings;
import io.lograft.metadata.ratis.VoterAddress;
import io.lograft.model.BrokerId;
import io.lograft.model.PartitionId;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * One life of a broker: the real {@link BrokerReplicationStack} and controller, on simulated threads, disks and
 * channels.
 */
public final class SimProcess implements SimThreads.Processor {
    private static final String HOST = "sim";
    private static final List<VoterAddress> VOTERS = IntStream.rangeClosed(1, SimQuorum.VOTERS)
            .mapToObj(id -> new VoterAddress(new BrokerId(id), HOST, id, id))
            .toList();
    /** Less than is written, so that reads come from memory and from the files. */
    private static final int TAIL_BYTES_MAX = 4_096;

    private static final long JOURNAL_AGE_MS = 2_000;

    /** The threads that a stuck disk holds up, with the operation that the disk's timer shows meanwhile. */
    private static final Map<String, DiskOperationTimer.Kind> DISK_OPERATIONS = Map.of(
            "flush", DiskOperationTimer.Kind.FSYNC,
            "storage", DiskOperationTimer.Kind.OTHER,
            "log-change", DiskOperationTimer.Kind.OTHER);

    /** The defaults, but for a probation that fits into a run. */
    private static final SickBrokerDetectionSettings HEALTH = new SickBrokerDetectionSettings(true, 3_000, 100, 4_000);

    private final SimCluster cluster;
    private final SimWorld world;
    private final SimMachine machine;
    private final SimThreads threads;
    private final LockedLogDirectories storages;
    private final ProcessWatch watch;
    private final BrokerReplicationStack member;
    private final Optional<SimFront> front;
    private final Optional<SimTransactionHost> transactions;
    private final Optional<SimQueueHost> queues;
    private final Executor requests;
    /** Null until a reader needs it. */
    private EventLoop fetchLoop;

    private final SimVoter voter;
    private final SimulatedController controller;
    private final List<ServerServiceDefinition> services;
    private final Set<SimCall<?, ?>> calls = new LinkedHashSet<>();
    private boolean isKilled;
    private boolean isStopping;
    private Throwable fatal;
    private long resumeAtMs;
    private long lastConnection;

    SimProcess(SimCluster cluster, SimMachine machine) throws IOException {
        this.cluster = cluster;
        this.world = cluster.world();
        this.machine = machine;
        threads = new SimThreads(world, this);
        storages = LockedLogDirectories.open(brokerId(), List.copyOf(machine.logDirectories()));
        watch = new ProcessWatch(cluster, this);
        // A broker's port is its id.
        BrokerChannelFactory dialer = (host, port) -> new SimChannel(cluster, this, port);
        member = new BrokerReplicationStack(
                settings(),
                new BrokerReplicationStack.Environment(
                        threads,
                        machine.clock(),
                        dialer,
                        storages,
                        BrokerMetrics.NONE,
                        machine.cpu(),
                        image -> HEALTH,
                        (voters, stalled) -> {},
                        cause -> fatal = cause),
                cluster.tenant().map(tenant -> tenant.interceptors(brokerId())).orElseGet(watch::interceptors));
        front = cluster.tenant().isPresent() ? Optional.empty() : Optional.of(new SimFront(cluster, this));
        transactions =
                cluster.hasTransactions() ? Optional.of(new SimTransactionHost(cluster, this)) : Optional.empty();
        queues = cluster.queues().map(run -> new SimQueueHost(cluster, this));
        requests = threads.workers("requests", 2);
        voter = new SimVoter(cluster.quorum(), this);
        EventLoop controllerLoop = threads.loop("controller", machine.clock());
        controller = new SimulatedController(
                member.session(),
                controllerLoop,
                task -> whenSocketsAreRead(controllerLoop, task),
                member.peers(),
                id() <= SimQuorum.VOTERS ? Optional.of(voter) : Optional.empty(),
                cluster.electionWaitMs());
        controller.judgeHealth(member.vitals()::latest, image -> HEALTH);
        services = Stream.of(
                        Stream.of(controller.service(), member.followers()),
                        transactions.stream().map(SimTransactionHost::peerService),
                        queues.stream().map(SimQueueHost::peerService),
                        cluster.tenant().stream().flatMap(tenant -> tenant.start(this).stream()))
                .flatMap(some -> some)
                .map(BindableService::bindService)
                .toList();
        if (cluster.tenant().isEmpty()) {
            watch.begin();
        }
        member.start();
        if (cluster.compacts() || cluster.tenant().isPresent()) {
            new SimCompactor(cluster, this).begin();
        }
    }

    private BrokerReplicationStack.Settings settings() {
        // A room of its own: other clusters in this JVM must not change the course of a seed.
        LogConfig log = LogConfig.DEFAULTS
                .withSegmentBytes(2_048)
                .withIndexIntervalBytes(256)
                .withTail(new LogTailCacheConfig(
                        TAIL_BYTES_MAX, LogTailCacheConfig.DEFAULTS.age(), new LogTailCacheBudget(2 * TAIL_BYTES_MAX)))
                .withCleanup(cluster.cleanup());
        BrokerSessionConfig session = new BrokerSessionConfig(
                brokerId(),
                () -> new UUID(world.nextLong(), id()),
                new BrokerAddress(HOST, id(), ""),
                () -> InetSocketAddress.createUnresolved(HOST, id()),
                storages::registration,
                storages.clusterId(),
                VOTERS,
                false,
                BrokerSessionConfig.Limits.STANDARD);
        return new BrokerReplicationStack.Settings(
                session,
                new ReplicaDefaults(
                        -1,
                        cluster.tenant().map(tenant -> tenant.logDefaults(log)).orElse(log),
                        ProduceRules.of(1 << 20),
                        TopicTieredStorageConfig.DEFAULTS),
                cluster.readsFromFollowers()
                        ? ReplicaSettings.DEFAULT.withReadsFromFollowers()
                        : ReplicaSettings.DEFAULT,
                world.between(1, 2),
                32 << 20,
                HeapAccount.NONE,
                // A few blocks fill a half, so that the journal is reused all the time, and often has no room.
                cluster.hasJournals()
                        ? new JournalConfig(id() * WriteAheadJournal.SIZE_BYTES_MIN, JOURNAL_AGE_MS)
                        : JournalConfig.ofSize(0),
                writeBuffers(),
                new BrokerReplicationStack.Maintenance(
                        2, world.between(300, 5_000), 1_000, Long.MAX_VALUE, cluster.scrub(), 1_000));
    }

    /** A few batches make a log busy, and fill the pool. Now and then a process has no buffers, or too few for its logs. */
    private WriteBufferConfig writeBuffers() {
        int chunkBytes = 16 * world.between(1, 8);
        return new WriteBufferConfig(world.chance(0.1) ? 0 : chunkBytes * (long) world.between(8, 200), chunkBytes);
    }

    // ---- its threads

    @Override
    public boolean isAlive() {
        return !isKilled && !machine.storage().isPowerless();
    }

    @Override
    public boolean isHeld(String thread) {
        return isPaused()
                || (machine.areSocketsUnread() && thread.startsWith("partition"))
                || (machine.isDiskStuck() && DISK_OPERATIONS.containsKey(thread));
    }

    @Override
    public long delayMs(String thread) {
        return switch (thread) {
            case "flush" -> machine.fsyncMs();
            case "storage", "log-change", "replica-read", "consumer-read" -> world.between(0, 8);
            case "recovery", "purge", "move" -> world.between(0, 100);
            default ->
                (world.chance(0.2) ? world.between(0, 3) : 0)
                        + (thread.startsWith("partition")
                                ? machine.writeMs() + machine.cpu().delayMs()
                                : 0);
        };
    }

    /** All disks of a machine are slow or stuck together. */
    @Override
    public Runnable timed(String thread, Runnable task) {
        boolean isSlowWrite = machine.areWritesSlow() && thread.startsWith("partition");
        DiskOperationTimer.Kind kind = isSlowWrite ? DiskOperationTimer.Kind.WRITE : DISK_OPERATIONS.get(thread);
        if (kind == null) {
            return task;
        }
        List<DiskOperationTimer.Running> operations = machine.logDirectories().stream()
                .map(disk -> disk.timer().begin(kind, 0))
                .toList();
        return () -> {
            operations.forEach(DiskOperationTimer.Running::end);
            task.run();
        };
    }

    @Override
    public void afterStep() {
        if (isKilled) {
            return;
        }
        if (machine.storage().isPowerless()) {
            machine.losePower();
            cluster.restartLater(machine);
        } else if (fatal != null) {
            machine.processFailed(fatal);
        }
    }

    private void whenSocketsAreRead(EventLoop loop, Runnable task) {
        if (machine.areSocketsUnread()) {
            loop.schedule(50, () -> whenSocketsAreRead(loop, task));
        } else {
            task.run();
        }
    }

    public boolean isPaused() {
        return resumeAtMs > world.nowMs();
    }

    public void pauseUntil(long timeMs) {
        resumeAtMs = timeMs;
        if (isPaused()) {
            machine.faultInjected();
        }
    }

    // ---- its calls

    @SuppressWarnings("unchecked") // Client and server have the same type for a method's requests.
    <Q> ServerMethodDefinition<Q, ?> serving(MethodDescriptor<Q, ?> method) {
        return (ServerMethodDefinition<Q, ?>) services.stream()
                .map(service -> service.getMethod(method.getFullMethodName()))
                .filter(Objects::nonNull)
                .findFirst()
                .orElseThrow();
    }

    /** The number of a client's new connection. */
    long accept() {
        return ++lastConnection;
    }

    /** Runs a client's request, unless the process ends before. */
    public void serve(Runnable request) {
        requests.execute(request);
    }

    /** The loop of the cursors that do not wait for the disk, as those of the fronts. */
    public EventLoop fetchLoop() {
        if (fetchLoop == null) {
            fetchLoop = threads.loop("fetch", machine.clock());
        }
        return fetchLoop;
    }

    /** The open calls from and to this process. */
    Set<SimCall<?, ?>> calls() {
        return calls;
    }

    void breakSession() {
        calls.stream().filter(call -> call.isSessionOf(this)).forEach(SimCall::breakNow);
    }

    void breakAnyReplicationStream() {
        List<SimCall<?, ?>> streams =
                calls.stream().filter(SimCall::isReplication).toList();
        if (!streams.isEmpty()) {
            streams.get(world.between(0, streams.size() - 1)).breakNow();
        }
    }

    // ---- its end

    /** Ends at once. Peers notice at once, or after so long a silence at most. */
    void kill(int silentMs) {
        watch.end();
        isKilled = true;
        calls.forEach(call -> world.after(world.between(0, 4 + silentMs), call::breakNow));
    }

    /** Drains for so long at most, closes the logs, and ends. */
    public void stop(long patienceMs) {
        if (isStopping) {
            return;
        }
        isStopping = true;
        Executor main = threads.workers("main", 1);
        CompletableFuture<Void> drained = member.drain().copy();
        world.after(patienceMs, () -> drained.complete(null));
        drained.thenComposeAsync(done -> member.stopCleanly(), main)
                .whenComplete((done, failure) -> main.execute(() -> {
                    world.trace(() -> "broker " + id() + " has stopped, failure: " + failure);
                    machine.crash();
                    cluster.restartLater(machine);
                }));
    }

    /** True where the broker is let in, stays, and no replica is on its way in or out. */
    boolean isSettled() {
        return !isStopping && storages.isComplete() && watch.isSettled();
    }

    // ---- its parts

    public int id() {
        return machine.id();
    }

    public BrokerId brokerId() {
        return new BrokerId(machine.id());
    }

    /** Null where no such replica runs. */
    public ReplicaWatch replica(PartitionId partition) {
        return watch.running().get(partition);
    }

    Collection<ReplicaWatch> replicas() {
        return watch.running().values();
    }

    public SimMachine machine() {
        return machine;
    }

    public SimThreads threads() {
        return threads;
    }

    LockedLogDirectories storages() {
        return storages;
    }

    public BrokerReplicationStack member() {
        return member;
    }

    ProcessWatch watch() {
        return watch;
    }

    /** A tenant brings its own. */
    public SimFront front() {
        return front.orElseThrow();
    }

    /** Only in runs with transactions. */
    SimTransactionHost transactions() {
        return transactions.orElseThrow();
    }

    /** Only in runs with a queue. */
    public SimQueueHost queues() {
        return queues.orElseThrow();
    }

    SimVoter voter() {
        return voter;
    }

    SimulatedController controller() {
        return controller;
    }
}
