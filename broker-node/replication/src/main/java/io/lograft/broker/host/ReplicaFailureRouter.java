package io.lograft.broker.host;

import io.lograft.broker.cluster.LogDirectoryControllerLink;
import io.lograft.broker.cluster.LostReplicaFinder;
import io.lograft.broker.concurrent.EventLoop;
import io.lograft.broker.host.life.ReplicaLifecycleEvent;
import io.lograft.broker.log.CorruptLogException;
import io.lograft.broker.log.io.DiskFault;
import io.lograft.broker.replica.runtime.ReplicaDependencies;
import io.lograft.metadata.command.DirectoryId;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicPartition;
import java.io.IOException;
import java.util.function.Supplier;

/**
 * Routes each storage failure in one log directory to the part that handles it: a repair, the replica's lifecycle, or
 * the registry of directories. The methods of the interface may be called by any thread.
 */
final class ReplicaFailureRouter implements ReplicaDependencies.StorageFailures {
    private final DirectoryId directory;
    private final LogDirectoryControllerLink controller;
    private final EventLoop loop;
    private final LogDirectoryRegistry hosts;
    private final ReplicaLifecycles lifecycles;
    private final SetAsideLogKeeper keeper;
    private final Supplier<DamagedRangeHandler> repairs;

    ReplicaFailureRouter(
            DirectoryId directory,
            LogDirectoryControllerLink controller,
            EventLoop loop,
            LogDirectoryRegistry hosts,
            ReplicaLifecycles lifecycles,
            SetAsideLogKeeper keeper,
            Supplier<DamagedRangeHandler> repairs) {
        this.directory = directory;
        this.controller = controller;
        this.loop = loop;
        this.hosts = hosts;
        this.lifecycles = lifecycles;
        this.keeper = keeper;
        this.repairs = repairs;
    }

    @Override
    public void failed(String what, IOException cause) {
        hosts.fail(directory, what, cause);
    }

    @Override
    public void damaged(PartitionId id, TopicPartition name, IOException damage) {
        loop.execute(() -> lifecycles.on(name, damageOf(controller, id, damage)));
    }

    @Override
    public void interrupted(PartitionId id, TopicPartition name, IOException shortage) {
        loop.execute(
                () -> lifecycles.on(name, new ReplicaLifecycleEvent.Interrupted(id, DiskFault.describe(shortage))));
    }

    @Override
    public void readFailed(PartitionId id, TopicPartition name, IOException failure) {
        if (DiskFault.of(failure) != DiskFault.SHORTAGE && !repairs.get().readFailed(directory, id, failure)) {
            report(id, name, failure);
        }
    }

    @Override
    public void stillDamaged(PartitionId id) {
        repairs.get().stillDamaged(directory, id);
    }

    @Override
    public void tombstonesWait(PartitionId id, long offset) {
        repairs.get().requestCompaction(id, offset);
    }

    @Override
    public void logSetAside() {
        loop.execute(() -> hosts.find(directory).ifPresent(keeper::findAgain));
    }

    /** Returns the event that tells a lifecycle of damaged files. On the metadata loop. */
    static ReplicaLifecycleEvent damageOf(LogDirectoryControllerLink controller, PartitionId id, IOException cause) {
        boolean hasLiveCompleteCopy = LostReplicaFinder.hasLiveCompleteCopy(
                controller.image(), controller.registration().id(), id);
        return new ReplicaLifecycleEvent.Damaged(
                id, DiskFault.describe(cause), cause instanceof CorruptLogException, hasLiveCompleteCopy);
    }
}
