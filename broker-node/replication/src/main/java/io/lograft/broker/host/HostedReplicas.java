package io.lograft.broker.host;

import io.lograft.broker.cluster.LogDirectoryControllerLink;
import io.lograft.broker.cluster.ReplicaAssignmentListener;
import io.lograft.broker.concurrent.EventLoop;
import io.lograft.broker.host.life.InactiveReplicaFiles;
import io.lograft.broker.host.life.ReplicaLifecycle.State;
import io.lograft.broker.host.life.ReplicaLifecycleEffect;
import io.lograft.broker.host.life.ReplicaLifecycleEvent;
import io.lograft.broker.host.life.ReplicaLocation;
import io.lograft.broker.log.config.LogConfig;
import io.lograft.broker.replica.runtime.DesiredReplicaState;
import io.lograft.broker.replica.runtime.ReplicaDependencies;
import io.lograft.broker.replica.runtime.ReplicaRuntime;
import io.lograft.broker.statemachine.StateMachineInterceptor;
import io.lograft.metadata.command.DirectoryId;
import io.lograft.metadata.command.ReplicaAssignment;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import io.lograft.model.TopicPartition;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Keeps the replicas of this broker in line with the metadata, from the recovery at startup to the clean stop. What it
 * learns becomes events for the {@link ReplicaLifecycles}, whose effects the {@link ReplicaLifecycleExecutor} executes.
 * Owned by: metadata loop, except for methods marked "any thread".
 */
public final class HostedReplicas implements ReplicaAssignmentListener {
    private final LogDirectoryControllerLink controller;
    private final EventLoop loop;
    private final LogDirectoryRegistry hosts;
    private final DirectoryAssignmentSender requests;
    private final SetAsideLogKeeper keeper;
    private final ReplicaLifecycles lifecycles;
    private final ReplicaLifecycleExecutor executor;
    private final CompletableFuture<Map<DirectoryId, RecoveredLogs>> recovered = new CompletableFuture<>();
    private volatile DamagedRangeHandler repairs = new DamagedRangeHandler() {};

    public HostedReplicas(
            LogDirectoryControllerLink controller,
            EventLoop loop,
            LogDirectoryRegistry hosts,
            Function<TopicPartition, StateMachineInterceptor<ReplicaLifecycleEvent, ReplicaLifecycleEffect>>
                    interceptors) {
        this.controller = controller;
        this.loop = loop;
        this.hosts = hosts;
        this.lifecycles = new ReplicaLifecycles(loop, interceptors, this::execute);
        this.requests = new DirectoryAssignmentSender(controller, loop);
        ReplicaLogDirectoryChooser chooser = new ReplicaLogDirectoryChooser(
                controller,
                requests,
                loop,
                hosts,
                () -> locationsIn(State.CHOOSING, State.OPENING, State.WAITING_FOR_ROOM),
                lifecycles::on);
        this.keeper = new SetAsideLogKeeper(
                controller, loop, hosts, (directory, log, inSync) -> repairs.isNeeded(directory, log, inSync));
        this.executor = new ReplicaLifecycleExecutor(controller, loop, hosts, lifecycles, chooser, keeper);
    }

    private void execute(TopicPartition name, ReplicaLifecycleEffect effect) {
        executor.execute(name, effect);
    }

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
                            .recovery()
                            .reclaim(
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
        lifecycles.on(name, new ReplicaLifecycleEvent.Found(directory, files.id(), files.condition()));
    }

    /** The outcome of {@link #recover}. Any thread. */
    public CompletableFuture<Map<DirectoryId, RecoveredLogs>> recovered() {
        return recovered;
    }

    @Override
    public void imageReplaced(ClusterImage image) {
        keeper.lacked(lifecycles
                .all()
                .flatMap(life -> life.locationsWithFiles().stream())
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
        lifecycles.admitted(known);
        keeper.admitted(known.keySet());
        hosts.usable()
                .forEach(host -> host.replicas().copies().drop(id -> !host.id().equals(known.get(id))));
    }

    @Override
    public void configure(DesiredReplicaState spec, DirectoryId directory) {
        if (!lifecycles.isStopping()) {
            keeper.claimed(new ReplicaLocation(spec.id(), directory));
            lifecycles.wanted(spec, directory);
        }
    }

    @Override
    public void remove(PartitionId partition, TopicPartition name) {
        if (!lifecycles.isStopping()) {
            lifecycles.unwanted(partition, name);
        }
    }

    /** Sets the handler for damaged ranges. Must be called before the first replica runs. */
    public void repairBy(DamagedRangeHandler service) {
        repairs = service;
    }

    /** Returns the handler for storage failures of the replicas in a directory. Any thread. */
    public ReplicaDependencies.StorageFailures failuresOf(DirectoryId directory) {
        return new ReplicaFailureRouter(directory, controller, loop, hosts, lifecycles, keeper, () -> repairs);
    }

    /** The replicas that are in one of these states. */
    public List<ReplicaLocation> locationsIn(State first, State... more) {
        return lifecycles.locationsIn(first, more);
    }

    ReplicaLifecycles lifecycles() {
        return lifecycles;
    }

    DirectoryAssignmentSender requests() {
        return requests;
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
                                Stream.concat(
                                                failed,
                                                lifecycles.withUnusableFiles().map(TopicPartition::toString))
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
        lifecycles.stop();
        keeper.stop();
        return recovered.thenCompose(found -> hosts.forEachUsable(
                host -> host.replicas().closeLogs().thenComposeAsync(closed -> markIfSound(host), loop)));
    }

    private CompletableFuture<Void> markIfSound(LogDirectoryRegistry.Host host) {
        boolean isSound =
                hosts.usable().contains(host) && lifecycles.all().allMatch(life -> life.allowsCleanStopOf(host.id()));
        return isSound ? host.replicas().markClean() : CompletableFuture.completedFuture(null);
    }
}
