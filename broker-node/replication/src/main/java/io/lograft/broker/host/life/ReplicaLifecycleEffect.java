package io.lograft.broker.host.life;

import io.lograft.broker.replica.runtime.DesiredReplicaState;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicPartition;

/** An action that {@link ReplicaLifecycle} requests for a local replica, such as opening or deleting its log. */
public sealed interface ReplicaLifecycleEffect {
    /** An effect that a log directory executes, in the order of emission. */
    sealed interface InDirectory extends ReplicaLifecycleEffect {
        ReplicaLocation location();
    }

    /** Start an idle replica on the complete copy that a move has left, else on the log there, else on a new one. */
    record Open(ReplicaLocation location, DesiredReplicaState spec) implements InDirectory {}

    /** Pass the metadata on to the replica. */
    record Configure(ReplicaLocation location, DesiredReplicaState spec) implements InDirectory {}

    /** Make the replica, if it runs, refuse all further work. */
    record Halt(ReplicaLocation location, String reason) implements InDirectory {}

    /** Stop the replica, if it runs, and close its log without a flush. */
    record Stop(ReplicaLocation location) implements InDirectory {}

    /** Stop the replica, if it runs, close its log cleanly, and give its files that name. It fails as {@link Open} does. */
    record Rename(ReplicaLocation location, TopicPartition to, InactiveReplicaFiles.Condition condition)
            implements InDirectory {}

    /** Delete the log under the partition's name, if there is one. */
    record Delete(ReplicaLocation location) implements InDirectory {}

    /**
     * Removes a damaged replica, but keeps its files under another name. It has the same outcomes as {@link Delete}.
     */
    record SetAside(ReplicaLocation location) implements InDirectory {}

    /** Delete the complete copy that a move has left, if there is one. */
    record DropCopy(ReplicaLocation location) implements InDirectory {}

    /** Wait until the disk has room. */
    record AwaitRoom(ReplicaLocation location) implements InDirectory {}

    /** Choose a log directory for the replica, and record it in the metadata. */
    record Choose(PartitionId id) implements ReplicaLifecycleEffect {}

    /** Wait some seconds, in which an operator may fix the files. */
    record RetryLater() implements ReplicaLifecycleEffect {}

    /** Register the broker under a new epoch, with which it reports its lost replicas. */
    record RegisterAgain() implements ReplicaLifecycleEffect {}

    /** Write a line about this replica to the broker's log. */
    record Report(System.Logger.Level level, String text) implements ReplicaLifecycleEffect {}
}
