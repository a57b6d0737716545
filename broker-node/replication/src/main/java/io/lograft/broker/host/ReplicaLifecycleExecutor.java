package io.lograft.broker.host;

import io.lograft.broker.cluster.LogDirectoryControllerLink;
import io.lograft.broker.concurrent.EventLoop;
import io.lograft.broker.host.life.ReplicaLifecycleEffect;
import io.lograft.broker.host.life.ReplicaLifecycleEvent;
import io.lograft.broker.host.life.ReplicaLifecycleEvent.BlockedReason;
import io.lograft.broker.host.life.ReplicaLocation;
import io.lograft.broker.log.LogFolder;
import io.lograft.broker.log.io.DiskFault;
import io.lograft.broker.log.io.DiskFullException;
import io.lograft.broker.replica.runtime.ReplicaDependencies;
import io.lograft.model.TopicPartition;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Executes the effects of the replicas' lifecycles in the log directories. Each outcome returns to its lifecycle as an
 * event. Owned by: metadata loop.
 */
final class ReplicaLifecycleExecutor {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicaLifecycleExecutor.class);
    private static final long RETRY_MS = 5_000;

    private final LogDirectoryControllerLink controller;
    private final EventLoop loop;
    private final LogDirectoryRegistry hosts;
    private final ReplicaLifecycles lifecycles;
    private final ReplicaLogDirectoryChooser chooser;
    private final SetAsideLogKeeper keeper;

    ReplicaLifecycleExecutor(
            LogDirectoryControllerLink controller,
            EventLoop loop,
            LogDirectoryRegistry hosts,
            ReplicaLifecycles lifecycles,
            ReplicaLogDirectoryChooser chooser,
            SetAsideLogKeeper keeper) {
        this.controller = controller;
        this.loop = loop;
        this.hosts = hosts;
        this.lifecycles = lifecycles;
        this.chooser = chooser;
        this.keeper = keeper;
    }

    void execute(TopicPartition name, ReplicaLifecycleEffect effect) {
        switch (effect) {
            case ReplicaLifecycleEffect.InDirectory work ->
                hosts.find(work.location().directory())
                        .ifPresentOrElse(
                                host -> executeIn(host, name, work), () -> completeForAbsentDirectory(name, work));
            case ReplicaLifecycleEffect.Choose choose -> chooser.choose(name, choose.id());
            case ReplicaLifecycleEffect.RetryLater retry ->
                loop.schedule(RETRY_MS, () -> lifecycles.on(name, new ReplicaLifecycleEvent.RetryDue()));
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
                        runtime -> lifecycles.on(name, new ReplicaLifecycleEvent.Opened()),
                        failed -> openFailed(name, location, failed));
            case ReplicaLifecycleEffect.Configure configure ->
                host.replica(location.id()).ifPresent(runtime -> runtime.configure(configure.spec()));
            case ReplicaLifecycleEffect.Halt halt ->
                FileIoTask.then(
                        host.replica(location.id())
                                .map(runtime -> runtime.halt(halt.reason()))
                                .orElseGet(() -> CompletableFuture.completedFuture(null)),
                        loop,
                        () -> lifecycles.on(
                                name,
                                new ReplicaLifecycleEvent.Halted(
                                        controller.registration().epoch())));
            case ReplicaLifecycleEffect.Stop stop ->
                FileIoTask.then(
                        host.stop(location.id()), loop, () -> lifecycles.on(name, new ReplicaLifecycleEvent.Stopped()));
            case ReplicaLifecycleEffect.Rename rename ->
                FileIoTask.then(
                        host.rename(location.id(), name, rename.to()),
                        loop,
                        nothing -> lifecycles.renamed(name, rename),
                        failed -> renameFailed(name, rename, failed));
            case ReplicaLifecycleEffect.Delete delete ->
                awaitFreeName(keeper.remove(directory, name, location), name, location);
            case ReplicaLifecycleEffect.SetAside aside ->
                awaitFreeName(keeper.setAside(directory, name, location, LogFolder.State.DAMAGED), name, location);
            case ReplicaLifecycleEffect.DropCopy drop -> host.copies().drop(location.id()::equals);
            case ReplicaLifecycleEffect.AwaitRoom await ->
                host.freeSpace()
                        .whenRoom(() -> loop.execute(() -> lifecycles.on(name, new ReplicaLifecycleEvent.RoomFound())));
        }
    }

    private void awaitFreeName(CompletableFuture<Void> removal, TopicPartition name, ReplicaLocation location) {
        FileIoTask.then(
                removal,
                loop,
                nothing -> {
                    keeper.removed(location);
                    lifecycles.on(name, new ReplicaLifecycleEvent.Deleted(location.directory()));
                },
                failed -> deleteFailed(name, location, failed));
    }

    private void completeForAbsentDirectory(TopicPartition name, ReplicaLifecycleEffect.InDirectory effect) {
        switch (effect) {
            case ReplicaLifecycleEffect.Open open ->
                lifecycles.on(name, new ReplicaLifecycleEvent.OpenFailed(BlockedReason.FAILED_DIRECTORY, ""));
            case ReplicaLifecycleEffect.Stop stop -> lifecycles.on(name, new ReplicaLifecycleEvent.Stopped());
            case ReplicaLifecycleEffect.Rename rename -> lifecycles.renamed(name, rename);
            case ReplicaLifecycleEffect.Delete _, ReplicaLifecycleEffect.SetAside _ ->
                lifecycles.on(
                        name,
                        new ReplicaLifecycleEvent.Deleted(effect.location().directory()));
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
        lifecycles.on(name, new ReplicaLifecycleEvent.OpenFailed(blockedReason, DiskFault.describe(failed)));
        if (blockedReason == BlockedReason.UNUSABLE_FILES) {
            lifecycles.on(name, ReplicaFailureRouter.damageOf(controller, location.id(), failed));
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
            lifecycles.renamed(name, rename);
            return;
        }
        lifecycles.renameFailed(rename);
        if (isOfDirectory) {
            lifecycles.on(
                    name,
                    new ReplicaLifecycleEvent.OpenFailed(BlockedReason.UNUSABLE_FILES, DiskFault.describe(failed)));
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
            lifecycles.on(
                    name, new ReplicaLifecycleEvent.DeleteFailed(location.directory(), DiskFault.describe(failed)));
            return;
        }
        if (failDirectory(name, location, failed)) {
            // As with a directory that could not be opened, its files must not block the replica from starting
            // elsewhere.
            lifecycles.on(name, new ReplicaLifecycleEvent.Deleted(location.directory()));
        }
    }
}
