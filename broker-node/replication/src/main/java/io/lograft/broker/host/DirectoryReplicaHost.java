package io.lograft.broker.host;

import io.lograft.broker.concurrent.Clock;
import io.lograft.broker.concurrent.EventLoop;
import io.lograft.broker.concurrent.EventLoopGroup;
import io.lograft.broker.concurrent.NonOverlappingTask;
import io.lograft.broker.concurrent.ThreadSource;
import io.lograft.broker.concurrent.TimeSlicedIteration;
import io.lograft.broker.host.life.ReplicaLifecycle;
import io.lograft.broker.host.life.ReplicaLifecycleEffect;
import io.lograft.broker.log.LogFolder;
import io.lograft.broker.log.PartitionLog;
import io.lograft.broker.log.config.LogConfig;
import io.lograft.broker.log.directory.InventoryEntry;
import io.lograft.broker.log.directory.LogDirectory;
import io.lograft.broker.log.directory.ReplicaCheckpoint;
import io.lograft.broker.log.directory.SetAsideLogs;
import io.lograft.broker.log.io.DiskFault;
import io.lograft.broker.log.move.FutureReplicas;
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
import io.lograft.metadata.command.ReplicaAssignment;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import io.lograft.model.TopicPartition;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens, closes and deletes the replicas of one log directory, as {@link ReplicaLifecycle} decides. The methods may be
 * called by any thread, and do their work in order on the directory's storage thread.
 */
public final class DirectoryReplicaHost {
    private static final Logger LOG = LoggerFactory.getLogger(DirectoryReplicaHost.class);
    private static final long LOG_TICK_MS = 1_000;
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
            ReplicaSettings replica,
            int recoveryThreads,
            RetentionSchedule retention,
            JournalFlushBatcher.Settings journal) {}

    /** Joins a pure replica to its log; the simulator puts its {@link StateMachineInterceptor} between them. */
    @FunctionalInterface
    public interface PartsFactory {
        PartsFactory PLAIN = (log, replica) -> new ReplicaRuntime.Parts(
                replica.apply(new ReplicaLogAdapter(log)), log, StateMachineInterceptor.none());

        ReplicaRuntime.Parts of(PartitionLog log, Function<ReadOnlyReplicaLog, PartitionReplica> replica);
    }

    /** The directory has failed or is stopping, and is not written to any more. */
    static final class ClosedException extends IOException {
        private static final long serialVersionUID = 1;

        private ClosedException(LogDirectory directory) {
            super(directory + " is closed");
        }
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
    private final Clock clock;
    private final Executor storage;
    private final Executor recoveryThreads;
    private final Map<EventLoop, PartitionLoopContext> contexts = new HashMap<>();
    private final DeletedLogPurger purger;
    private final ReplicaCheckpointWriter checkpoints;
    private final ParallelLogCreator logCreator;
    private final JournalFlushBatcher journal;
    /** Changed by the storage thread. */
    private final Map<PartitionId, ReplicaRuntime> running = new ConcurrentHashMap<>();

    /** The refills that lacked room when the free space was last measured. Changed by the storage thread. */
    private volatile Set<PartitionId> stalledRefills = Set.of();

    // Owned by the storage thread.
    private final Map<TopicPartition, PartitionLog> recovered = new HashMap<>();
    /** The logs that this process has closed without a flush, and may open again. */
    private final Set<TopicPartition> abandoned = new HashSet<>();

    private final List<Runnable> awaitingRoom = new ArrayList<>();
    /** Replicas that have stopped for a move, until their logs are closed. */
    private final List<ReplicaRuntime> releasing = new ArrayList<>();

    private boolean hasUnflushedLog;
    private boolean isRecovered;
    private boolean isClosed;

    /** Creates a host. No log is opened before {@link #recover}. */
    public DirectoryReplicaHost(
            LogDirectory directory, Setup setup, LocalReplicaRegistry registry, ReplicaDependencies dependencies) {
        this.directory = directory;
        this.setup = setup;
        this.registry = registry;
        this.dependencies = dependencies;
        clock = setup.loops().loopFor(0).clock();
        storage = setup.threads().workers("storage " + directory, 1);
        recoveryThreads = setup.threads().workers("recovery", setup.settings().recoveryThreads());
        purger = new DeletedLogPurger(directory.store(), setup.threads().workers("purge", 1));
        logCreator = new ParallelLogCreator(storage, setup.threads().helpers("new-log", ParallelLogCreator.THREADS));
        checkpoints = new ReplicaCheckpointWriter(directory, this::unlessClosed, dependencies, running);
        journal = new JournalFlushBatcher(setup.settings().journal(), dependencies);
        for (EventLoop loop : setup.loops().all()) {
            contexts.put(
                    loop,
                    new PartitionLoopContext(
                            loop,
                            setup.settings().retention(),
                            checkpoints::recordSoon,
                            journal,
                            directory.writeBuffers()));
            TimeSlicedIteration<ReplicaRuntime> ticks =
                    new TimeSlicedIteration<>(loop, running.values(), each -> tickLog(each, loop));
            loop.scheduleEvery(LOG_TICK_MS, ticks::begin);
        }
        setup.loops()
                .loopFor(0)
                .scheduleEvery(SPACE_CHECK_MS, NonOverlappingTask.on(this::unlessClosed, this::checkFreeSpace));
        setup.loops()
                .loopFor(0)
                .scheduleEvery(
                        setup.settings().journal().config().ageMs(),
                        NonOverlappingTask.on(this::unlessClosed, journal::age));
    }

    /** Opens and recovers every log of the directory; to be done once, before anything else. */
    public CompletableFuture<RecoveredLogs> recover(LogConfig config) {
        return FileIoTask.supply(storage, () -> {
                    directory.beginWriting();
                    journal.begin(directory);
                    new FutureReplicas(directory.store()).markUnfinishedForDeletion();
                    directory.setAsideLogs().find();
                    return RecoveredLogs.recover(directory, config, clock, round("opened"));
                })
                .thenCompose(Function.identity())
                .thenApplyAsync(
                        found -> {
                            found.logs().values().forEach(log -> recovered.put(log.name(), log));
                            isRecovered = true;
                            logWarnings();
                            // A former process may have left deleted logs.
                            purger.begin();
                            deleteFormerJournalsSoon();
                            return found;
                        },
                        storage);
    }

    /** Adds the unclaimed logs that the metadata lists again to those found at startup, and returns their names. */
    CompletableFuture<List<TopicPartition>> reclaim(
            ReplicaAssignment place, ClusterImage image, RecoveredLogs found, LogConfig config) {
        return FileIoTask.supply(storage, () -> {
            requireOpen();
            List<InventoryEntry> logs = SetAsideLogKeeper.reclaim(
                    directory, place, image, found.logs().keySet());
            for (InventoryEntry log : logs) {
                found.open(log, () -> directory.openReclaimed(log, config, clock.wallMs()));
                log.id().map(found.logs()::get).ifPresent(opened -> recovered.put(opened.name(), opened));
            }
            return logs.stream().map(log -> log.folder().partition()).toList();
        });
    }

    private void logWarnings() {
        directory.takeWarnings().forEach(warning -> LOG.warn("{}: {}", directory, warning));
    }

    /** Deletes the journals of earlier processes in the background, unless a log still needs them. Any thread. */
    void deleteFormerJournalsSoon() {
        if (directory.hasFormerJournals()) {
            unlessClosed(() -> recoveryThreads.execute(this::deleteFormerJournals));
        }
    }

    private void deleteFormerJournals() {
        try {
            directory.deleteFormerJournals();
        } catch (IOException failed) {
            if (DiskFault.of(failed) == DiskFault.DIRECTORY) {
                dependencies.failures().failed("the journal", failed);
            } else {
                LOG.warn("{} keeps its former journal until the next start: {}", directory, DiskFault.describe(failed));
            }
        }
    }

    private ParallelLogTaskRunner.Round round(String verb) {
        return new ParallelLogTaskRunner.Round(verb, directory.toString(), recoveryThreads);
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
                Optional<PartitionLog> existing = existingLog(spec);
                if (existing.isPresent()) {
                    start.accept(existing.get());
                } else if (spec.configuration().election().comparesLogs()
                        && !spec.configuration().mayReplaceLog()) {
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

    private Optional<PartitionLog> existingLog(DesiredReplicaState spec) throws IOException {
        requireOpen();
        TopicPartition name = spec.name();
        TopicId topic = spec.id().topic();
        Optional<InventoryEntry> copy = directory.findCopy(spec.id());
        if (copy.isPresent()) {
            // The metadata points to this copy, so a log beside it is older.
            deleteNow(name, topic);
            directory.promoteCopy(copy.get(), name);
        }
        if (recovered.containsKey(name) && recovered.get(name).topicId().equals(topic)) {
            return Optional.of(recovered.remove(name));
        }
        Optional<InventoryEntry> found = directory.find(name);
        if (found.isEmpty()) {
            return Optional.empty();
        }
        if (!found.get().topic().orElse(topic).equals(topic)) {
            throw new OtherTopicException();
        }
        PartitionLog log = abandoned.contains(name)
                ? directory.openAbandoned(name, spec.log(), clock.wallMs())
                : directory.openPartition(name, spec.log(), clock.wallMs());
        abandoned.remove(name);
        logWarnings();
        return Optional.of(log);
    }

    private PartitionLog newLog(DesiredReplicaState spec) throws IOException {
        requireOpen();
        return directory.createPartition(
                spec.name(), spec.id().topic(), spec.configuration().flushMode(), spec.log());
    }

    private void start(DesiredReplicaState spec, PartitionLog log, CompletableFuture<ReplicaRuntime> opened) {
        try {
            // A log with records runs even if it cannot be listed, so that retention can free a full disk.
            if (log.logEndOffset() == 0) {
                directory.requireListed(spec.name());
            }
            long highWatermark = directory.highWatermark(spec.name());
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
            recovered.put(spec.name(), log);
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
        return unregisterAndStop(runtime).thenRunAsync(() -> abandon(runtime), storage);
    }

    private void abandon(ReplicaRuntime stopped) {
        abandoned.add(stopped.topicPartition());
        stopped.log().abandon();
    }

    private CompletableFuture<Void> unregisterAndStop(ReplicaRuntime runtime) {
        running.remove(runtime.id());
        registry.remove(runtime);
        return runtime.stop();
    }

    /**
     * Executes {@link ReplicaLifecycleEffect.Delete}: the name is free afterwards, and the files go in the background.
     */
    CompletableFuture<Void> delete(TopicPartition name, TopicId topic) {
        // The second step waits behind the first steps of all other deletions, so they share a write of the inventory.
        return write(() -> {
                    abandonIdleLog(name);
                    directory.unlist(name);
                })
                .thenCompose(unlisted -> write(() -> deleteNow(name, topic)));
    }

    private void deleteNow(TopicPartition name, TopicId topic) throws IOException {
        abandonIdleLog(name);
        if (directory.deletePartition(name, topic)) {
            purger.begin();
            LOG.info("{} is deleted here, and its files are being removed in the background", name);
        }
    }

    private void abandonIdleLog(TopicPartition name) {
        abandoned.remove(name);
        Optional.ofNullable(recovered.remove(name)).ifPresent(PartitionLog::abandon);
    }

    /** Executes {@link ReplicaLifecycleEffect.Rename}. */
    CompletableFuture<Void> rename(PartitionId id, TopicPartition from, TopicPartition to) {
        return replica(id)
                .map(runtime -> closeReplica(runtime, () -> {}))
                .orElseGet(() -> CompletableFuture.completedFuture(null))
                .thenCompose(closed -> write(() -> renameNow(id.topic(), from, to)));
    }

    private void renameNow(TopicId topic, TopicPartition from, TopicPartition to) throws IOException {
        PartitionLog idle = recovered.remove(from);
        if (idle != null) {
            try {
                directory.putCheckpoint(from, closeIdle(idle));
            } catch (IOException failed) {
                hasUnflushedLog = true;
                idle.abandon();
                throw failed;
            }
        }
        // No replica claims what a former topic has left under the new name.
        deleteNow(to, topic);
        if (directory.find(from).isPresent()) {
            directory.renamePartition(from, to);
            if (abandoned.remove(from)) {
                abandoned.add(to);
            }
            LOG.info("{} is called {} now", from, to);
        }
    }

    /** Runs the task on the storage thread once the disk has room. */
    void whenRoom(Runnable task) {
        storage.execute(() -> awaitingRoom.add(task));
    }

    private void checkFreeSpace() {
        dependencies.diskBudget().measure(directory);
        if (!dependencies.diskBudget().isFull()) {
            awaitingRoom.forEach(Runnable::run);
            awaitingRoom.clear();
            stalledRefills = Set.of();
        } else {
            stalledRefills = directory.setAsideLogs().known().stream()
                    .map(SetAsideLogs.Log::id)
                    .filter(id ->
                            replica(id).filter(ReplicaRuntime::isCopyingStalled).isPresent())
                    .collect(Collectors.toSet());
        }
    }

    /** Returns true if a replica needs the space of its set-aside log to catch up with the leader. */
    boolean isRefillStalled(PartitionId id) {
        return stalledRefills.contains(id);
    }

    /**
     * Frees the name of a closed log by a step that sets it aside, on the storage thread. The log of a former topic is
     * deleted instead. The steps that wait together share a write of the inventory.
     */
    CompletableFuture<Void> takeOutOfUse(TopicPartition name, PartitionId id, FileIoTask.Step setAside) {
        return write(() -> {
                    if (directory
                            .find(name)
                            .flatMap(InventoryEntry::id)
                            .orElse(id)
                            .equals(id)) {
                        abandonIdleLog(name);
                        setAside.run();
                    } else {
                        deleteNow(name, id.topic());
                    }
                })
                .thenCompose(removed -> write(directory::writeRemovals));
    }

    /** Removes the files of deleted logs in the background. On the storage thread. */
    void purgeDeletedLogs() {
        purger.begin();
    }

    /** Lists the folders with a partition's log on which no replica runs. Fails until recovery has stopped changing them. */
    CompletableFuture<List<String>> keptFolders(PartitionId id) {
        return FileIoTask.supply(storage, () -> {
            requireOpen();
            if (!isRecovered) {
                throw new IOException(directory + " is still being recovered");
            }
            Set<String> inUse = running.values().stream()
                    .filter(replica -> !replica.hasFailed())
                    .map(replica -> replica.topicPartition().toString())
                    .collect(Collectors.toSet());
            return directory.setAsideLogs().repairSources(id, inUse);
        });
    }

    // ---- moves between directories

    /** Stops a replica, and closes and checkpoints its log, so that a copy of it can be completed. */
    CompletableFuture<ReplicaCheckpoint> release(ReplicaRuntime runtime) {
        return closeReplica(runtime, () -> directory.writeCheckpoints(Map.of()));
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
        requireOpen();
        releasing.remove(stopped);
        try {
            ReplicaCheckpoint point = stopped.storage().closeLog();
            directory.putCheckpoint(stopped.topicPartition(), point);
            then.run();
            return point;
        } catch (IOException failed) {
            hasUnflushedLog = true;
            abandon(stopped);
            dependencies.failures().report(stopped.id(), stopped.topicPartition(), failed);
            throw failed;
        }
    }

    /** Writes the checkpoint of a complete copy. It must be durable before the metadata points to the copy. */
    CompletableFuture<Void> recordCopy(PartitionId id, TopicPartition name, ReplicaCheckpoint point) {
        return write(() -> directory.addCopy(name, id.topic(), point));
    }

    /** Deletes the complete copies of these replicas. */
    void dropCopies(Predicate<PartitionId> isUnwanted) {
        forEachCopy(isUnwanted, this::dropCopy);
    }

    /** A change of a move's complete copy. */
    interface CopyStep {
        void run(InventoryEntry copy) throws IOException;
    }

    /** Runs a step on the storage thread for each complete copy of these replicas. */
    void forEachCopy(Predicate<PartitionId> isMeant, CopyStep step) {
        unlessClosed(() -> {
            try {
                for (InventoryEntry copy : directory.logs(LogFolder.State.COPY)) {
                    if (copy.id().filter(isMeant).isPresent()) {
                        step.run(copy);
                    }
                }
            } catch (IOException failed) {
                if (DiskFault.of(failed) == DiskFault.SHORTAGE) {
                    LOG.warn("{} keeps unused copies of replicas for now: {}", directory, DiskFault.describe(failed));
                } else {
                    dependencies.failures().failed("copies of replicas", failed);
                }
            }
        });
    }

    private void dropCopy(InventoryEntry copy) {
        try {
            directory.deleteCopy(copy);
            purger.begin();
        } catch (IOException failed) {
            dependencies
                    .failures()
                    .report(copy.id().orElseThrow(), copy.folder().partition(), failed);
        }
    }

    // ---- all replicas

    /** The replicas that run in this directory. */
    Collection<ReplicaRuntime> replicas() {
        return running.values();
    }

    Optional<ReplicaRuntime> replica(PartitionId id) {
        return Optional.ofNullable(running.get(id));
    }

    private static void tickLog(ReplicaRuntime runtime, EventLoop loop) {
        if (runtime.loop() == loop && !runtime.isStopped()) {
            runtime.tickLog();
        }
    }

    /** Writes the checkpoints of all replicas; to be called every few seconds. */
    public CompletableFuture<Void> checkpoint() {
        return checkpoints.write();
    }

    CompletableFuture<Void> onDirectory(Runnable task) {
        return CompletableFuture.runAsync(task, storage);
    }

    /** Runs a write on the storage thread. Fails with {@link ClosedException} if the directory is closed. */
    CompletableFuture<Void> write(FileIoTask.Step step) {
        return FileIoTask.execute(storage, () -> {
            requireOpen();
            step.run();
        });
    }

    private void requireOpen() throws ClosedException {
        if (isClosed) {
            throw new ClosedException(directory);
        }
    }

    private void unlessClosed(Runnable task) {
        storage.execute(() -> {
            if (!isClosed) {
                task.run();
            }
        });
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
        isClosed = true;
        purger.end();
        List<PartitionLog> idle = List.copyOf(recovered.values());
        recovered.clear();
        return idle;
    }

    /** Stops every replica, flushes and closes the logs, and writes their last checkpoints. */
    public CompletableFuture<Void> closeLogs() {
        Map<TopicPartition, ReplicaCheckpoint> points = new ConcurrentHashMap<>();
        return FileIoTask.supply(storage, () -> closeAll(points))
                .thenCompose(Function.identity())
                .thenCompose(closed -> FileIoTask.execute(storage, () -> directory.writeCheckpoints(points)));
    }

    private CompletableFuture<Void> closeAll(Map<TopicPartition, ReplicaCheckpoint> points) throws IOException {
        requireOpen();
        List<FileIoTask.Step> closings = new ArrayList<>();
        close().forEach(log -> closings.add(() -> points.put(log.name(), closeIdle(log))));
        // No file may be deleted once the directory is unlocked.
        List<CompletableFuture<Void>> stops = new ArrayList<>(List.of(purger.end()));
        for (ReplicaRuntime runtime : withOpenLogs()) {
            stops.add(unregisterAndStop(runtime));
            closings.add(
                    () -> points.put(runtime.topicPartition(), runtime.storage().closeLog()));
        }
        return CompletableFuture.allOf(stops.toArray(CompletableFuture[]::new))
                .thenCompose(stopped -> ParallelLogTaskRunner.run(round("closed"), closings, FileIoTask.Step::run));
    }

    /** Closes a log without a running replica, and returns its checkpoint, which recovery may have changed. */
    private ReplicaCheckpoint closeIdle(PartitionLog log) throws IOException {
        long highWatermark = directory.highWatermark(log.name());
        log.closeCleanly();
        return new ReplicaCheckpoint(log.recoveryPoint(), highWatermark, log.logStartOffset());
    }

    /** Marks a clean shutdown after {@link #closeLogs}, so that the next startup skips log recovery. */
    public CompletableFuture<Void> markClean() {
        return FileIoTask.execute(storage, () -> {
            if (!hasUnflushedLog) {
                directory.closeCleanly();
            }
        });
    }
}
