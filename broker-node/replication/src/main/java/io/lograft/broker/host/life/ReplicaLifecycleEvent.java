package io.lograft.broker.host.life;

import io.lograft.broker.replica.runtime.DesiredReplicaState;
import io.lograft.metadata.command.DirectoryId;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicPartition;
import java.util.Map;
import java.util.Optional;

/**
 * An input of {@link ReplicaLifecycle}: a metadata change for a local replica, or the outcome of an operation on its
 * files.
 */
public sealed interface ReplicaLifecycleEvent {
    /**
     * Files were found under this name at startup, or were renamed to it. {@code id} is empty if they lack a topic id.
     */
    record Found(DirectoryId directory, Optional<PartitionId> id, InactiveReplicaFiles.Condition condition)
            implements ReplicaLifecycleEvent {}

    /** The broker is unfenced, and the metadata assigns exactly these replicas to it. */
    record Admitted(Map<PartitionId, DirectoryId> replicas) implements ReplicaLifecycleEvent {}

    /** The metadata assigns the replica to this broker with this specification. The directory may be unassigned. */
    record Wanted(DesiredReplicaState spec, DirectoryId directory) implements ReplicaLifecycleEvent {
        ReplicaLocation location() {
            return new ReplicaLocation(spec.id(), directory);
        }
    }

    /** The replica is no longer assigned to this broker. */
    record Unwanted(PartitionId id) implements ReplicaLifecycleEvent {}

    /** The assignment of this directory is being sent to the controller. */
    record Chosen(ReplicaLocation location) implements ReplicaLifecycleEvent {}

    /** The request for the chosen directory is over, and the metadata have had time to show it. */
    record ChoiceExpired() implements ReplicaLifecycleEvent {}

    /** {@link ReplicaLifecycleEffect.Open} succeeded. */
    record Opened() implements ReplicaLifecycleEvent {}

    /** {@link ReplicaLifecycleEffect.Open} failed. */
    record OpenFailed(BlockedReason blockedReason, String message) implements ReplicaLifecycleEvent {}

    /** The reason why a log was not opened. */
    enum BlockedReason {
        /** There is no log, and an empty one must not take its place yet. */
        NO_LEADER,
        NO_ROOM,
        SHORTAGE,
        UNUSABLE_FILES,
        FILES_OF_ANOTHER_TOPIC,
        FAILED_DIRECTORY
    }

    /** The outcome of {@link ReplicaLifecycleEffect.AwaitRoom}. */
    record RoomFound() implements ReplicaLifecycleEvent {}

    /** The outcome of {@link ReplicaLifecycleEffect.RetryLater}. */
    record RetryDue() implements ReplicaLifecycleEvent {}

    /**
     * An operation on the replica's files failed.
     *
     * @param isPartlyReadable the rest of the log can still be served
     * @param hasLiveCompleteCopy another live broker has every committed record
     */
    record Damaged(PartitionId id, String message, boolean isPartlyReadable, boolean hasLiveCompleteCopy)
            implements ReplicaLifecycleEvent {}

    /** An operation on the replica's files was cut short for lack of descriptors or memory. */
    record Interrupted(PartitionId id, String message) implements ReplicaLifecycleEvent {}

    /**
     * The outcome of {@link ReplicaLifecycleEffect.Halt}, with the newest broker epoch under which the replica may have
     * followed a leader.
     */
    record Halted(long brokerEpoch) implements ReplicaLifecycleEvent {}

    /** The outcome of {@link ReplicaLifecycleEffect.Stop}. */
    record Stopped() implements ReplicaLifecycleEvent {}

    /** {@link ReplicaLifecycleEffect.Delete} succeeded. */
    record Deleted(DirectoryId directory) implements ReplicaLifecycleEvent {}

    /** {@link ReplicaLifecycleEffect.Delete} failed. */
    record DeleteFailed(DirectoryId directory, String message) implements ReplicaLifecycleEvent {}

    /** A move to another directory is about to close the running replica's log. */
    record MoveBegan() implements ReplicaLifecycleEvent {}

    /** The broker's metadata show the outcome of the move. */
    record MoveEnded() implements ReplicaLifecycleEvent {}

    /** This name is reserved for a replica that {@link ReplicaLifecycle#awaitsName}, so its files may be renamed. */
    record NameReserved(TopicPartition name) implements ReplicaLifecycleEvent {}

    /** {@link ReplicaLifecycleEffect.Rename} succeeded, so the replica now belongs to the lifecycle of its new name. */
    record Renamed() implements ReplicaLifecycleEvent {}
}
