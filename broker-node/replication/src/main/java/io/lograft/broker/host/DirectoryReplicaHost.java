package io.lograft.broker.host;

import io.lograft.broker.concurrent.Clock;
import io.lograft.broker.concurrent.EventLoop;
import io.lograft.broker.concurrent.EventLoopGroup;
import io.lograft.broker.concurrent.NonOverlappingTask;
import io.lograft.broker.concurrent.ThreadSource;
import io.lograft.broker.host.life.ReplicaLifecycle;
import io.lograft.broker.host.life.ReplicaLifecycleEffect;
import io.lograft.broker.log.PartitionLog;
import io.lograft.broker.log.config.JournalConfig;
import io.lograft.broker.log.config.LogConfig;
import io.lograft.broker.log.directory.LogDirectory;
import io.lograft.broker.log.directory.ReplicaCheckpoint;
import io.lograft.broker.log.io.DiskFault;
import io.lograft.broker.replica.PartitionReplica;
import io.lograft.broker.replica.ReadOnlyReplicaLog;
import io.lograft.broker.replica.ReplicaSettings;
import io.lograft.broker.replica.runtime.DesiredReplicaState;
import io.lograft.broker.replica.runtime.JournalFlushBatcher;
import io.lograft.broker.replica.runtime.LocalReplicaRegistry;
import io.lograft.broker.replica.runtime.PartitionLoopContext;
import io.lograft.broker.replica.runtime.ReplicaDependencies;
import io.lograft.broker.replica.runtime.ReplicaLogAdapter;
import io.lograft.broker.replica.runtime.ReplicaRuntime;
import io.lograft.broker.replica.runtime.RetentionSchedule;
import io.lograft.broker.statemachine.StateMachineInterceptor;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicPartition;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Runs the replicas of one log directory, as {@link ReplicaLifecycle} decides. A log on which no replica runs belongs
 * to {@link InactiveLogs}. The methods may be called by any thread, and do their work in order on the directory's
 * storage thread.
 */
public final class DirectoryReplicaHost {
    private static final long SPACE_CHECK_MS = 250;

    /**
     * The threads and settings of a host.
     *
     * @param loops partitions are spread over them
     */
    public record Setup(EventLoopGroup loops, ThreadSource threads, Settings settings, PartsFactory parts) {}

    /**
     * The settings of replicas.
     *
     * @param recoveryThreads the number of logs opened in parallel at startup, or closed at shutdown
     */
    public record Settings(
            ReplicaSettings replica, int recoveryThreads, RetentionSchedule retention, JournalConfig journal) {}

    /** Joins a pure replica to its log; the simulator puts its {@link StateMachineInterceptor} between them. */
    @FunctionalInterface
    public interface PartsFactory {
        PartsFactory PLAIN = (log, replica) -> new ReplicaRuntime.Parts(
                replica.apply(new ReplicaLogAdapter(log)), log, StateMachineInterceptor.none());

        ReplicaRuntime.Parts of(PartitionLog log, Function<ReadOnlyReplicaLog, PartitionReplica> replica);
    }

    /** The log under a partition's name belongs to a former topic. */
    static final class OtherTopicException extends IOException {
        private static final long serialVersionUID = 1;
    }

    /** The replica has no log, and no leader could refill an empty one. */
    static final class MissingLogException extends IOException {
        private static final long serialVersionUID = 1;
    }

    private final LogDirectory directory;
    private final Setup setup;
    private final LocalReplicaRegistry registry;
    private final ReplicaDependencies dependencies;
    private final DirectoryStorageThread storage;
    private final Executor recoveryThreads;
    private final Map<EventLoop, PartitionLoopContext> contexts = new HashMap<>();
    private final DeletedLogPurger purger;
    private final ReplicaCheckpointWriter checkpoints;
    private final ParallelLogCreator logCreator;
    private final JournalFlushBatcher journal;
    private final InactiveLogs inactiveLogs;
    private final DirectoryRecovery recovery;
    private final DirectoryMoveCopies copies;
    private final FreeSpaceWatch freeSpace;

    /** Changed by the storage thread. */
    private final NavigableMap<PartitionId, ReplicaRuntime> running = new ConcurrentSkipListMap<>();

    /** Replicas that have stopped for a move, until their logs are closed. Owned by: storage thread. */
    private final List<ReplicaRuntime> releasing = new ArrayList<>();

    /** Creates a host. No log is opened before {@link #recover}. */
    public DirectoryReplicaHost(
            LogDirectory directory, Setup setup, LocalReplicaRegistry registry, ReplicaDependencies dependencies) {
        this.directory = directory;
        this.setup = setup;
        this.registry = registry;
        this.dependencies = dependencies;
        Clock clock = setup.loops().loopFor(0).clock();
        storage = new DirectoryStorageThread(directory, setup.threads().workers("storage " + directory, 1));
        recoveryThreads = setup.threads().workers("recovery", setup.settings().recoveryThreads());
        purger = new DeletedLogPurger(
                directory.store(),
                setup.threads().workers("purge", 1),
                failed -> dependencies.failures().failed("deleted replicas", failed));
        logCreator = new ParallelLogCreator(storage, setup.threads().helpers("new-log", ParallelLogCreator.THREADS));
        checkpoints = new ReplicaCheckpointWriter(directory, storage::unlessClosed, dependencies, running);
        journal = new JournalFlushBatcher(setup.settings().journal(), dependencies);
        inactiveLogs = new InactiveLogs(directory, storage, purger, clock);
        recovery = new DirectoryRecovery(
                directory, storage, recoveryThreads, inactiveLogs, purger, dependencies.failures(), clock);
        copies = new DirectoryMoveCopies(directory, storage, purger, dependencies.failures());
        freeSpace = new FreeSpaceWatch(directory, storage, dependencies.diskBudget(), running);
        for (EventLoop loop : setup.loops().all()) {
            contexts.put(
                    loop,
                    new PartitionLoopContext(
                            loop,
                            setup.settings().retention(),
                            checkpoints::recordSoon,
                            journal,
                            directory.writeBuffers()));
        }
        setup.loops()
                .loopFor(0)
                .scheduleEvery(SPACE_CHECK_MS, NonOverlappingTask.on(storage::unlessClosed, freeSpace::check));
        setup.loops()
                .loopFor(0)
                .scheduleEvery(
                        setup.settings().journal().ageMs(), NonOverlappingTask.on(storage::unlessClosed, journal::age));
    }

    /** Opens and recovers every log of the directory; to be done once, before anything else. */
    public CompletableFuture<RecoveredLogs> recover(LogConfig config) {
        return recovery.recover(config, journal);
    }

    DirectoryRecovery recovery() {
        return recovery;
    }

    InactiveLogs inactiveLogs() {
        return inactiveLogs;
    }

    DirectoryMoveCopies copies() {
        return copies;
    }

    FreeSpaceWatch freeSpace() {
        return freeSpace;
    }

    // ---- one replica

    /** Starts a replica on its log, which is created if there is none. */
    public CompletableFuture<ReplicaRuntime> open(DesiredReplicaState spec) {
        return open(spec, () -> {});
    }

    /** Executes {@link ReplicaLifecycleEffect.Open}. Runs a step on the storage thread before it creates a log. */
    CompletableFuture<ReplicaRuntime> open(DesiredReplicaState spec, FileIoTask.Step beforeCreation) {
        CompletableFuture<ReplicaRuntime> opened = new CompletableFuture<>();
        Consumer<PartitionLog> start = log -> start(spec, log, opened);
        storage.execute(() -> {
            try {
                Optional<PartitionLog> existing = inactiveLogs.take(spec);
                if (existing.isPresent()) {
                    start.accept(existing.get());
                } else if (!spec.configuration().mayReplaceLog()) {
                    throw new MissingLogException();
                } else {
                    beforeCreation.run();
                    logCreator.create(() -> newLog(spec), start, opened::completeExceptionally);
                }
            } catch (IOException failed) {
                opened.completeExceptionally(failed);
            }
        });
        return opened;
    }

    private PartitionLog newLog(DesiredReplicaState spec) throws IOException {
        storage.requireOpen();
        return directory
                .folders()
                .createPartition(
                        spec.name(), spec.id().topic(), spec.configuration().flushMode(), spec.log());
    }

    private void start(DesiredReplicaState spec, PartitionLog log, CompletableFuture<ReplicaRuntime> opened) {
        try {
            // A log with records runs even if it cannot be listed, so that retention can free a full disk.
            if (log.logEndOffset() == 0) {
                directory.folders().requireListed(spec.name());
            }
            long highWatermark = directory.checkpoints().highWatermark(spec.name());
            long firstNumber = registry.firstFollowNumber(spec.id());
            ReplicaRuntime runtime = new ReplicaRuntime(
                    spec,
                    setup.parts()
                            .of(
                                    log,
                                    port -> new PartitionReplica(
                                            port, setup.settings().replica(), highWatermark, firstNumber)),
                    contexts.get(setup.loops().loopForKey(spec.id())),
                    dependencies);
            registry.add(runtime);
            running.put(spec.id(), runtime);
            opened.complete(runtime);
        } catch (IOException failed) {
            inactiveLogs.add(spec.name(), log);
            opened.completeExceptionally(failed);
        }
    }

    /** Returns what this directory's replicas on a partition loop share. Any thread. */
    public PartitionLoopContext contextOn(EventLoop loop) {
        return contexts.get(loop);
    }

    /** Executes {@link ReplicaLifecycleEffect.Stop}. */
    CompletableFuture<Void> stop(PartitionId id) {
        return FileIoTask.supply(
                        storage,
                        () -> replica(id).map(this::discard).orElseGet(() -> CompletableFuture.completedFuture(null)))
                .thenCompose(Function.identity());
    }

    private CompletableFuture<Void> discard(ReplicaRuntime runtime) {
        return unregisterAndStop(runtime).thenRunAsync(() -> inactiveLogs.abandon(runtime), storage);
    }

    private CompletableFuture<Void> unregisterAndStop(ReplicaRuntime runtime) {
        running.remove(runtime.id());
        registry.remove(runtime);
        return runtime.stop();
    }

    /** Executes {@link ReplicaLifecycleEffect.Rename}. */
    CompletableFuture<Void> rename(PartitionId id, TopicPartition from, TopicPartition to) {
        return replica(id)
                .map(runtime -> closeReplica(runtime, () -> {}))
                .orElseGet(() -> CompletableFuture.completedFuture(null))
                .thenCompose(closed -> inactiveLogs.rename(id.topic(), from, to));
    }

    /** Stops a replica, and closes and checkpoints its log, so that a copy of it can be completed. */
    CompletableFuture<ReplicaCheckpoint> release(ReplicaRuntime runtime) {
        return closeReplica(runtime, () -> directory.checkpoints().write(Map.of()));
    }

    private CompletableFuture<ReplicaCheckpoint> closeReplica(ReplicaRuntime runtime, FileIoTask.Step then) {
        return FileIoTask.supply(storage, () -> {
                    releasing.add(runtime);
                    return unregisterAndStop(runtime);
                })
                .thenCompose(Function.identity())
                .thenCompose(stopped -> FileIoTask.supply(storage, () -> closeAndRecord(runtime, then)));
    }

    private ReplicaCheckpoint closeAndRecord(ReplicaRuntime stopped, FileIoTask.Step then) throws IOException {
        storage.requireOpen();
        releasing.remove(stopped);
        try {
            ReplicaCheckpoint point = stopped.storage().closeLog();
            directory.checkpoints().put(stopped.topicPartition(), point);
            then.run();
            return point;
        } catch (IOException failed) {
            inactiveLogs.abandonUnflushed(stopped);
            dependencies.failures().report(stopped.id(), stopped.topicPartition(), failed);
            throw failed;
        }
    }

    // ---- all replicas

    /** The replicas that run in this directory. */
    Collection<ReplicaRuntime> replicas() {
        return running.values();
    }

    /** The ids of the {@link #replicas}, as a view. */
    NavigableSet<PartitionId> replicaIds() {
        return running.navigableKeySet();
    }

    Optional<ReplicaRuntime> replica(PartitionId id) {
        return Optional.ofNullable(running.get(id));
    }

    /** Writes the checkpoints that have changed; to be called every few seconds. */
    public CompletableFuture<Void> checkpoint() {
        return checkpoints.writeChanged(setup.loops().loopFor(0).clock().nowMs());
    }

    /**
     * Lists the folders with a partition's log on which no replica runs. Fails until recovery has stopped changing
     * them.
     */
    CompletableFuture<List<String>> keptFolders(PartitionId id) {
        return FileIoTask.supply(storage, () -> {
            storage.requireOpen();
            recovery.requireRecovered();
            Set<String> inUse = running.values().stream()
                    .filter(replica -> !replica.hasFailed())
                    .map(replica -> replica.topicPartition().toString())
                    .collect(Collectors.toSet());
            return directory.setAsideLogs().repairSources(id, inUse);
        });
    }

    /** Removes the files of deleted logs in the background. On the storage thread. */
    void purgeDeletedLogs() {
        purger.begin();
    }

    CompletableFuture<Void> onDirectory(Runnable task) {
        return CompletableFuture.runAsync(task, storage);
    }

    /** Runs a write on the storage thread. Fails if the directory is closed. */
    CompletableFuture<Void> write(FileIoTask.Step step) {
        return storage.write(step);
    }

    // ---- shutdown

    /** Stops the replicas of a failed directory. Only the failure marker and their write buffers are still written. */
    CompletableFuture<Void> abandon(IOException cause) {
        return FileIoTask.execute(storage, () -> {
            if (!DiskFault.isPermissionDenied(cause)) {
                directory.markFailed();
            }
            close().forEach(PartitionLog::abandon);
            withOpenLogs().forEach(this::discard);
        });
    }

    private List<ReplicaRuntime> withOpenLogs() {
        return Stream.concat(running.values().stream(), releasing.stream()).toList();
    }

    /** Returns the open logs on which no replica runs. */
    private List<PartitionLog> close() {
        storage.close();
        purger.end();
        return inactiveLogs.takeAll();
    }

    /** Stops every replica, flushes and closes the logs, and writes their last checkpoints. */
    public CompletableFuture<Void> closeLogs() {
        Map<TopicPartition, ReplicaCheckpoint> points = new ConcurrentHashMap<>();
        return FileIoTask.supply(storage, () -> closeAll(points))
                .thenCompose(Function.identity())
                .thenCompose(closed -> FileIoTask.execute(
                        storage, () -> directory.checkpoints().write(points)));
    }

    private CompletableFuture<Void> closeAll(Map<TopicPartition, ReplicaCheckpoint> points) throws IOException {
        storage.requireOpen();
        List<FileIoTask.Step> closings = new ArrayList<>();
        close().forEach(log -> closings.add(() -> points.put(log.name(), inactiveLogs.closeCleanly(log))));
        // No file may be deleted once the directory is unlocked.
        List<CompletableFuture<Void>> stops = new ArrayList<>(List.of(purger.end()));
        for (ReplicaRuntime runtime : withOpenLogs()) {
            stops.add(unregisterAndStop(runtime));
            closings.add(
                    () -> points.put(runtime.topicPartition(), runtime.storage().closeLog()));
        }
        ParallelLogTaskRunner.Round round =
                new ParallelLogTaskRunner.Round("closed", directory.toString(), recoveryThreads);
        return CompletableFuture.allOf(stops.toArray(CompletableFuture[]::new))
                .thenCompose(stopped -> ParallelLogTaskRunner.run(round, closings, FileIoTask.Step::run));
    }

    /** Marks a clean shutdown after {@link #closeLogs}, so that the next startup skips log recovery. */
    public CompletableFuture<Void> markClean() {
        return FileIoTask.execute(storage, () -> {
            if (!inactiveLogs.hasUnflushedLog()) {
                directory.closeCleanly();
            }
        });
    }
}
