package io.lograft.broker.host;

import io.lograft.broker.cluster.LogDirectoryControllerLink;
import io.lograft.broker.cluster.LostReplicaFinder;
import io.lograft.broker.cluster.ReplicaAssignmentListener;
import io.lograft.broker.concurrent.EventLoop;
import io.lograft.broker.host.life.InactiveReplicaFiles;
import io.lograft.broker.host.life.ReplicaLifecycle;
import io.lograft.broker.host.life.ReplicaLifecycle.State;
import io.lograft.broker.host.life.ReplicaLifecycleEffect;
import io.lograft.broker.host.life.ReplicaLifecycleEvent;
import io.lograft.broker.host.life.ReplicaLifecycleEvent.BlockedReason;
import io.lograft.broker.host.life.ReplicaLocation;
import io.lograft.broker.host.life.ReplicaRenamePlanner;
import io.lograft.broker.log.CorruptLogException;
import io.lograft.broker.log.LogFolder;
import io.lograft.broker.log.config.LogConfig;
import io.lograft.broker.log.directory.SetAsideLogs;
import io.lograft.broker.log.io.DiskFault;
import io.lograft.broker.log.io.DiskFullException;
import io.lograft.broker.replica.runtime.DesiredReplicaState;
import io.lograft.broker.replica.runtime.ReplicaDependencies;
import io.lograft.broker.replica.runtime.ReplicaRuntime;
import io.lograft.broker.statemachine.StateMachineDriver;
import io.lograft.broker.statemachine.StateMachineInterceptor;
import io.lograft.metadata.command.DirectoryId;
import io.lograft.metadata.command.ReplicaAssignment;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.BrokerId;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import io.lograft.model.TopicPartition;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the lifecycles of all replicas on this broker. It keeps one {@link ReplicaLifecycle} state machine for each
 * partition name, performs the operations that each requests in the log directories, and feeds the outcomes back as
 * events. Owned by: metadata loop, except for methods marked "any thread".
 */
public final class HostedReplicas implements ReplicaAssignmentListener {
    private static final Logger LOG = LoggerFactory.getLogger(HostedReplicas.class);
    private static final long RETRY_MS = 5_000;

    private record Hosted(
            ReplicaLifecycle life, StateMachineDriver<ReplicaLifecycleEvent, ReplicaLifecycleEffect> driver) {}

    private final LogDirectoryControllerLink controller;
    private final EventLoop loop;
    private final LogDirectoryRegistry hosts;
    private final Function<TopicPartition, StateMachineInterceptor<ReplicaLifecycleEvent, ReplicaLifecycleEffect>>
            interceptors;
    private final DirectoryAssignmentSender requests;
    private final ReplicaLogDirectoryChooser chooser;
    private final SetAsideLogKeeper keeper;
    private final Map<TopicPartition, Hosted> lifecycles = new LinkedHashMap<>();
    /** Publishes {@link ReplicaLifecycle#hasUnusableFiles} to other threads. */
    private final Set<TopicPartition> withUnusableFiles = ConcurrentHashMap.newKeySet();

    private final CompletableFuture<Map<DirectoryId, RecoveredLogs>> recovered = new CompletableFuture<>();
    private final ReplicaRenamePlanner renames = new ReplicaRenamePlanner(this::lifecycle);

    private final Queue<ReplicaRenamePlanner.Step> dueSteps = new ArrayDeque<>();
    private boolean isTakingSteps;
    private volatile Repairs repairs = new Repairs() {};

    /** Later changes of the metadata are left to the next start. */
    private volatile boolean isStopping;

    public HostedReplicas(
            LogDirectoryControllerLink controller,
            EventLoop loop,
            LogDirectoryRegistry hosts,
            Function<TopicPartition, StateMachineInterceptor<ReplicaLifecycleEvent, ReplicaLifecycleEffect>>
                    interceptors) {
        this.controller = controller;
        this.loop = loop;
        this.hosts = hosts;
        this.interceptors = interceptors;
        this.requests = new DirectoryAssignmentSender(controller, loop);
        this.chooser = new ReplicaLogDirectoryChooser(
                controller,
                requests,
                loop,
                hosts,
                () -> locationsIn(State.CHOOSING, State.OPENING, State.WAITING_FOR_ROOM),
                this::on);
        this.keeper = new SetAsideLogKeeper(
                controller, loop, hosts, (directory, log, inSync) -> repairs.isNeeded(directory, log, inSync));
    }

    // ---- events

    /**
     * Opens the logs of all directories at the same time; a directory whose logs cannot be opened fails. Any thread.
     */
    public void recover(LogConfig config) {
        Map<DirectoryId, RecoveredLogs> found = new LinkedHashMap<>();
        CompletableFuture<Void> all = hosts.forEachUsable(host -> {
            CompletableFuture<Void> done = new CompletableFuture<>();
            FileIoTask.then(
                    host.replicas().recover(config),
                    loop,
                    logs -> {
                        found.put(host.id(), logs);
                        logs.files().forEach((name, files) -> found(host.id(), name, files));
                        done.complete(null);
                    },
                    failed -> {
                        hosts.fail(host.id(), "the logs cannot be opened", failed);
                        done.complete(null);
                    });
            return done;
        });
        all.thenRun(() -> recovered.complete(found));
    }

    /** Adds the unclaimed logs that the metadata lists again to the outcome of {@link #recover}, before any replica runs. */
    public CompletableFuture<Void> reclaim(Map<DirectoryId, RecoveredLogs> found, LogConfig config) {
        return hosts.forEachUsable(host -> {
            CompletableFuture<Void> done = new CompletableFuture<>();
            RecoveredLogs logs = found.get(host.id());
            FileIoTask.then(
                    host.replicas()
                            .recovery().reclaim(
                                    new ReplicaAssignment(
                                            controller.registration().id(), host.id()),
                                    controller.image(),
                                    logs,
                                    config),
                    loop,
                    names -> {
                        names.forEach(
                                name -> found(host.id(), name, logs.files().get(name)));
                        done.complete(null);
                    },
                    failed -> {
                        hosts.fail(host.id(), "an unclaimed log", failed);
                        done.complete(null);
                    });
            return done;
        });
    }

    private void found(DirectoryId directory, TopicPartition name, InactiveReplicaFiles files) {
        on(name, new ReplicaLifecycleEvent.Found(directory, files.id(), files.condition()));
    }

    /** The outcome of {@link #recover}. Any thread. */
    public CompletableFuture<Map<DirectoryId, RecoveredLogs>> recovered() {
        return recovered;
    }

    @Override
    public void imageReplaced(ClusterImage image) {
        keeper.lackedBy(
                image,
                lifecycles.values().stream()
                        .flatMap(hosted -> hosted.life().locationsWithFiles().stream())
                        .filter(location -> !isAssigned(location, image)));
    }

    private boolean isAssigned(ReplicaLocation location, ClusterImage image) {
        return image.hostedPartition(location.id())
                .flatMap(
                        partition -> partition.replica(controller.registration().id()))
                .filter(replica -> replica.directory().equals(location.directory()))
                .isPresent();
    }

    @Override
    public void topicRemoved(TopicId topic) {
        keeper.topicRemoved(topic);
    }

    /** Deletes the logs that have been unclaimed since this time or longer, unless deletions are paused. */
    public void deleteUnclaimedUpTo(long wallMs) {
        keeper.expireUpTo(wallMs);
    }

    @Override
    public void removeUnknown(Map<PartitionId, DirectoryId> known) {
        for (TopicPartition name : List.copyOf(lifecycles.keySet())) {
            on(name, new ReplicaLifecycleEvent.Admitted(known));
            renames.admitted(name);
        }
        keeper.admitted(known.keySet());
        hosts.usable()
                .forEach(host -> host.replicas().copies().drop(id -> !host.id().equals(known.get(id))));
    }

    @Override
    public void configure(DesiredReplicaState spec, DirectoryId directory) {
        if (!isStopping) {
            keeper.claimed(new ReplicaLocation(spec.id(), directory));
            renames.wanted(new ReplicaLifecycleEvent.Wanted(spec, directory));
            runSteps(List.of());
        }
    }

    @Override
    public void remove(PartitionId partition, TopicPartition name) {
        if (!isStopping) {
            on(renames.removed(partition).orElse(name), new ReplicaLifecycleEvent.Unwanted(partition));
        }
    }

    /** Repairs damaged ranges of running replicas. Any thread. */
    public interface Repairs {
        /** Takes a failed read. Returns false if it concerns the replica as a whole. */
        default boolean readFailed(DirectoryId directory, PartitionId id, IOException failure) {
            return false;
        }

        /** Takes the regular report of a replica that has known damage. */
        default void stillDamaged(DirectoryId directory, PartitionId id) {}

        /** Asks a partition's other replicas to compact up to this offset, and tells the local one how far they are. */
        default void requestCompaction(PartitionId id, long offset) {}

        /** Yields true if a log that is set aside has an intact batch in a damaged range of one of these replicas. */
        default CompletableFuture<Boolean> isNeeded(
                DirectoryId directory, SetAsideLogs.Log log, List<BrokerId> inSync) {
            return CompletableFuture.completedFuture(true);
        }
    }

    /** Sets the handler for damaged ranges. Must be called before the first replica runs. */
    public void repairBy(Repairs service) {
        repairs = service;
    }

    /** Returns the handler for storage failures of the replicas in a directory. Any thread. */
    public ReplicaDependencies.StorageFailures failuresOf(DirectoryId directory) {
        return new ReplicaDependencies.StorageFailures() {
            @Override
            public void failed(String what, IOException cause) {
                hosts.fail(directory, what, cause);
            }

            @Override
            public void damaged(PartitionId id, TopicPartition name, IOException damage) {
                loop.execute(() -> on(name, damageOf(id, damage)));
            }

            @Override
            public void interrupted(PartitionId id, TopicPartition name, IOException shortage) {
                loop.execute(() -> on(name, new ReplicaLifecycleEvent.Interrupted(id, DiskFault.describe(shortage))));
            }

            @Override
            public void readFailed(PartitionId id, TopicPartition name, IOException failure) {
                if (DiskFault.of(failure) != DiskFault.SHORTAGE && !repairs.readFailed(directory, id, failure)) {
                    report(id, name, failure);
                }
            }

            @Override
            public void stillDamaged(PartitionId id) {
                repairs.stillDamaged(directory, id);
            }

            @Override
            public void tombstonesWait(PartitionId id, long offset) {
                repairs.requestCompaction(id, offset);
            }

            @Override
            public void logSetAside() {
                loop.execute(() -> hosts.find(directory).ifPresent(keeper::findAgain));
            }
        };
    }

    private ReplicaLifecycleEvent damageOf(PartitionId id, IOException cause) {
        boolean hasLiveCompleteCopy = LostReplicaFinder.hasLiveCompleteCopy(
                controller.image(), controller.registration().id(), id);
        return new ReplicaLifecycleEvent.Damaged(
                id, DiskFault.describe(cause), cause instanceof CorruptLogException, hasLiveCompleteCopy);
    }

    void on(TopicPartition name, ReplicaLifecycleEvent event) {
        runSteps(List.of(new ReplicaRenamePlanner.Step(name, event)));
    }

    /**
     * Runs these steps and all that follow from them. Steps are queued, because an effect may complete at once, while
     * its lifecycle is still handling an event.
     */
    private void runSteps(List<ReplicaRenamePlanner.Step> steps) {
        dueSteps.addAll(steps);
        if (isTakingSteps) {
            return;
        }
        isTakingSteps = true;
        try {
            for (Optional<ReplicaRenamePlanner.Step> step = nextStep(); step.isPresent(); step = nextStep()) {
                deliver(step.get().name(), step.get().event());
            }
        } finally {
            isTakingSteps = false;
        }
    }

    private Optional<ReplicaRenamePlanner.Step> nextStep() {
        return Optional.ofNullable(dueSteps.poll()).or(() -> isStopping ? Optional.empty() : renames.next());
    }

    private void deliver(TopicPartition name, ReplicaLifecycleEvent event) {
        // One change of the metadata may concern thousands of replicas.
        loop.checkIn();
        Hosted hosted = lifecycles.computeIfAbsent(name, this::newLifecycle);
        hosted.driver().on(event);
        if (hosted.life().hasUnusableFiles()) {
            withUnusableFiles.add(name);
        } else {
            withUnusableFiles.remove(name);
        }
        if (hosted.life().isOver()) {
            lifecycles.remove(name);
        }
        renames.changed(name);
    }

    private Hosted newLifecycle(TopicPartition name) {
        ReplicaLifecycle life = new ReplicaLifecycle(name);
        return new Hosted(
                life,
                new StateMachineDriver<>(
                        (event, nowMs, effects) -> life.on(event, effects),
                        StateMachineDriver.Shell.of(effect -> execute(name, effect)),
                        loop.clock()::nowMs,
                        interceptors.apply(name)));
    }

    // ---- effects

    private void execute(TopicPartition name, ReplicaLifecycleEffect effect) {
        switch (effect) {
            case ReplicaLifecycleEffect.InDirectory work ->
                hosts.find(work.location().directory())
                        .ifPresentOrElse(
                                host -> executeIn(host, name, work), () -> completeForAbsentDirectory(name, work));
            case ReplicaLifecycleEffect.Choose choose -> chooser.choose(name, choose.id());
            case ReplicaLifecycleEffect.RetryLater retry ->
                loop.schedule(RETRY_MS, () -> on(name, new ReplicaLifecycleEvent.RetryDue()));
            case ReplicaLifecycleEffect.RegisterAgain again -> controller.registerAgain(name + " has stopped here");
            case ReplicaLifecycleEffect.Report report -> {
                switch (report.level()) {
                    case ERROR -> LOG.error("{}: {}", name, report.text());
                    case WARNING -> LOG.warn("{}: {}", name, report.text());
                    default -> LOG.info("{}: {}", name, report.text());
                }
            }
        }
    }

    private void executeIn(
            LogDirectoryRegistry.Host directory, TopicPartition name, ReplicaLifecycleEffect.InDirectory effect) {
        DirectoryReplicaHost host = directory.replicas();
        ReplicaLocation location = effect.location();
        switch (effect) {
            case ReplicaLifecycleEffect.Open open ->
                FileIoTask.then(
                        host.open(
                                open.spec(),
                                () -> directory
                                        .storage()
                                        .metadataCopy()
                                        .require(
                                                location.id(),
                                                controller.image(),
                                                loop.clock().wallMs())),
                        loop,
                        runtime -> on(name, new ReplicaLifecycleEvent.Opened()),
                        failed -> openFailed(name, location, failed));
            case ReplicaLifecycleEffect.Configure configure ->
                host.replica(location.id()).ifPresent(runtime -> runtime.configure(configure.spec()));
            case ReplicaLifecycleEffect.Halt halt ->
                FileIoTask.then(
                        host.replica(location.id())
                                .map(runtime -> runtime.halt(halt.reason()))
                                .orElseGet(() -> CompletableFuture.completedFuture(null)),
                        loop,
                        () -> on(
                                name,
                                new ReplicaLifecycleEvent.Halted(
                                        controller.registration().epoch())));
            case ReplicaLifecycleEffect.Stop stop ->
                FileIoTask.then(host.stop(location.id()), loop, () -> on(name, new ReplicaLifecycleEvent.Stopped()));
            case ReplicaLifecycleEffect.Rename rename ->
                FileIoTask.then(
                        host.rename(location.id(), name, rename.to()),
                        loop,
                        nothing -> runSteps(renames.renamed(name, rename)),
                        failed -> renameFailed(name, rename, failed));
            case ReplicaLifecycleEffect.Delete delete ->
                awaitFreeName(keeper.remove(directory, name, location), name, location);
            case ReplicaLifecycleEffect.SetAside aside ->
                awaitFreeName(keeper.setAside(directory, name, location, LogFolder.State.DAMAGED), name, location);
            case ReplicaLifecycleEffect.DropCopy drop -> host.copies().drop(location.id()::equals);
            case ReplicaLifecycleEffect.AwaitRoom await ->
                host.freeSpace().whenRoom(() -> loop.execute(() -> on(name, new ReplicaLifecycleEvent.RoomFound())));
        }
    }

    private void awaitFreeName(CompletableFuture<Void> removal, TopicPartition name, ReplicaLocation location) {
        FileIoTask.then(
                removal,
                loop,
                nothing -> {
                    keeper.removed(location);
                    on(name, new ReplicaLifecycleEvent.Deleted(location.directory()));
                },
                failed -> deleteFailed(name, location, failed));
    }

    private void completeForAbsentDirectory(TopicPartition name, ReplicaLifecycleEffect.InDirectory effect) {
        switch (effect) {
            case ReplicaLifecycleEffect.Open open ->
                on(name, new ReplicaLifecycleEvent.OpenFailed(BlockedReason.FAILED_DIRECTORY, ""));
            case ReplicaLifecycleEffect.Stop stop -> on(name, new ReplicaLifecycleEvent.Stopped());
            case ReplicaLifecycleEffect.Rename rename -> runSteps(renames.renamed(name, rename));
            case ReplicaLifecycleEffect.Delete _, ReplicaLifecycleEffect.SetAside _ ->
                on(name, new ReplicaLifecycleEvent.Deleted(effect.location().directory()));
            case ReplicaLifecycleEffect.Configure _,
                    ReplicaLifecycleEffect.Halt _,
                    ReplicaLifecycleEffect.DropCopy _,
                    ReplicaLifecycleEffect.AwaitRoom _ ->
                throw new IllegalStateException(name + " was never opened: " + effect);
        }
    }

    private void openFailed(TopicPartition name, ReplicaLocation location, IOException failed) {
        BlockedReason blockedReason = switch (failed) {
            case IOException any when DiskFault.of(any) == DiskFault.SHORTAGE -> BlockedReason.SHORTAGE;
            case DiskFullException full -> BlockedReason.NO_ROOM;
            case DirectoryReplicaHost.MissingLogException missing -> BlockedReason.NO_LEADER;
            case DirectoryReplicaHost.OtherTopicException other -> BlockedReason.FILES_OF_ANOTHER_TOPIC;
            default ->
                ReplicaDependencies.StorageFailures.isOfOneReplica(failed)
                        ? BlockedReason.UNUSABLE_FILES
                        : BlockedReason.FAILED_DIRECTORY;
        };
        on(name, new ReplicaLifecycleEvent.OpenFailed(blockedReason, DiskFault.describe(failed)));
        if (blockedReason == BlockedReason.UNUSABLE_FILES) {
            on(name, damageOf(location.id(), failed));
        } else if (blockedReason == BlockedReason.FAILED_DIRECTORY) {
            hosts.fail(location.directory(), name.toString(), failed);
        }
    }

    /**
     * Handles a failed rename. Files in a failed directory keep their name until the next startup, and their replica is
     * offline under the new name.
     */
    private void renameFailed(TopicPartition name, ReplicaLifecycleEffect.Rename rename, IOException failed) {
        boolean isOfDirectory = DiskFault.of(failed) == DiskFault.DIRECTORY
                && !ReplicaDependencies.StorageFailures.isOfOneReplica(failed);
        if (isOfDirectory && failDirectory(name, rename.location(), failed)) {
            runSteps(renames.renamed(name, rename));
            return;
        }
        renames.release(rename.to());
        if (isOfDirectory) {
            on(name, new ReplicaLifecycleEvent.OpenFailed(BlockedReason.UNUSABLE_FILES, DiskFault.describe(failed)));
        } else {
            openFailed(name, rename.location(), failed);
        }
    }

    /** Fails a directory, and returns true if it is offline afterwards. */
    private boolean failDirectory(TopicPartition name, ReplicaLocation location, IOException failed) {
        hosts.fail(location.directory(), name.toString(), failed);
        return hosts.usable().stream().noneMatch(host -> host.id().equals(location.directory()));
    }

    /** Handles a failed deletion. It is not retried in a failed directory, where the next startup finds the files. */
    private void deleteFailed(TopicPartition name, ReplicaLocation location, IOException failed) {
        if (DiskFault.of(failed) == DiskFault.FILE || DiskFault.of(failed) == DiskFault.SHORTAGE) {
            on(name, new ReplicaLifecycleEvent.DeleteFailed(location.directory(), DiskFault.describe(failed)));
            return;
        }
        if (failDirectory(name, location, failed)) {
            // As with a directory that could not be opened, its files must not block the replica from starting
            // elsewhere.
            on(name, new ReplicaLifecycleEvent.Deleted(location.directory()));
        }
    }

    // ---- all lifecycles

    /** The replicas that are in one of these states. */
    public List<ReplicaLocation> locationsIn(State first, State... more) {
        Set<State> states = EnumSet.of(first, more);
        return lifecycles.values().stream()
                .map(Hosted::life)
                .filter(life -> states.contains(life.state()))
                .flatMap(life -> life.location().stream())
                .toList();
    }

    DirectoryAssignmentSender requests() {
        return requests;
    }

    Optional<ReplicaLifecycle> lifecycle(TopicPartition name) {
        return Optional.ofNullable(lifecycles.get(name)).map(Hosted::life);
    }

    /**
     * Describes the full disks and the replicas that need an operator. Returns an empty string if there are none. Any
     * thread.
     */
    public String note() {
        Stream<String> failed = hosts.usable().stream()
                .flatMap(host -> host.replicas().replicas().stream())
                .filter(ReplicaRuntime::hasFailed)
                .map(ReplicaRuntime::name);
        return Stream.of(
                        listed(
                                "disk full, records are refused: ",
                                hosts.full().stream().map(host -> host.storage().toString())),
                        listed(
                                "offline replicas (see the broker's log): ",
                                Stream.concat(failed, withUnusableFiles.stream().map(TopicPartition::toString))
                                        .sorted()))
                .flatMap(Optional::stream)
                .collect(Collectors.joining("; "));
    }

    private static Optional<String> listed(String heading, Stream<String> names) {
        return Optional.of(names.collect(Collectors.joining(", ")))
                .filter(all -> !all.isEmpty())
                .map(heading::concat);
    }

    /**
     * Closes all logs, and marks the directories that need no recovery; fails where a log cannot be closed. Any thread.
     */
    public CompletableFuture<Void> stopCleanly() {
        isStopping = true;
        keeper.stop();
        return recovered.thenCompose(found -> hosts.forEachUsable(
                host -> host.replicas().closeLogs().thenComposeAsync(closed -> markIfSound(host), loop)));
    }

    private CompletableFuture<Void> markIfSound(LogDirectoryRegistry.Host host) {
        boolean isSound = hosts.usable().contains(host)
                && lifecycles.values().stream().allMatch(hosted -> hosted.life().allowsCleanStopOf(host.id()));
        return isSound ? host.replicas().markClean() : CompletableFuture.completedFuture(null);
    }
}
