package io.lograft.broker.host.life;

import io.lograft.broker.replica.runtime.ReplicaSpec;
import io.lograft.metadata.command.DirectoryId;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicPartition;
import java.util.Map;
import java.util.Optional;

/**
 * An input of {@link ReplicaLife}: a metadata change for a local replica, or the outcome of an operation on its files.
 */
public sealed interface LifeEvent {
    /**
     * Files were found under this name at startup, or were renamed to it. {@code id} is empty if they lack a topic id.
     */
    record Found(DirectoryId directory, Optional<PartitionId> id, IdleFiles.Condition condition) implements LifeEvent {}

    /** The broker is unfenced, and the metadata assigns exactly these replicas to it. */
    record Admitted(Map<PartitionId, DirectoryId> replicas) implements LifeEvent {}

    /** The metadata assigns the replica to this broker with this specification. The directory may be unassigned. */
    record Wanted(ReplicaSpec spec, DirectoryId directory) implements LifeEvent {
        Place place() {
            return new Place(spec.id(), directory);
        }
    }

    /** The replica is no longer assigned to this broker. */
    record Unwanted(PartitionId id) implements LifeEvent {}

    /** The assignment of this directory is being sent to the controller. */
    record Chosen(Place place) implements LifeEvent {}

    /** The request for the chosen directory is over, and the metadata have had time to show it. */
    record ChoiceExpired() implements LifeEvent {}

    /** {@link LifeEffect.Open} succeeded. */
    record Opened() implements LifeEvent {}

    /** {@link LifeEffect.Open} failed. */
    record OpenFailed(Obstacle obstacle, String message) implements LifeEvent {}

    /** The reason why a log was not opened. */
    enum Obstacle {
        NO_ROOM,
        UNUSABLE_FILES,
        FILES_OF_ANOTHER_TOPIC,
        FAILED_DIRECTORY
    }

    /** The outcome of {@link LifeEffect.AwaitRoom}. */
    record RoomFound() implements LifeEvent {}

    /** The outcome of {@link LifeEffect.RetryLater}. */
    record RetryDue() implements LifeEvent {}

    /**
     * An operation on the replica's files failed.
     *
     * @param isPartlyReadable the rest of the log can still be served
     * @param canBeSpared another live broker has every committed record
     */
    record Damaged(PartitionId id, String message, boolean isPartlyReadable, boolean canBeSpared)
            implements LifeEvent {}

    /**
     * The outcome of {@link LifeEffect.Halt}, with the newest broker epoch under which the replica may have followed a
     * leader.
     */
    record Halted(long brokerEpoch) implements LifeEvent {}

    /** The outcome of {@link LifeEffect.Stop}. */
    record Stopped() implements LifeEvent {}

    /** {@link LifeEffect.Delete} succeeded. */
    record Deleted(DirectoryId directory) implements LifeEvent {}

    /** {@link LifeEffect.Delete} failed. */
    record DeleteFailed(DirectoryId directory, String message) implements LifeEvent {}

    /** A move to another directory is about to close the running replica's log. */
    record MoveBegan() implements LifeEvent {}

    /** The broker's metadata show the outcome of the move. */
    record MoveEnded() implements LifeEvent {}

    /** This name is reserved for a replica that {@link ReplicaLife#awaitsName}, so its files may be renamed. */
    record NameReserved(TopicPartition name) implements LifeEvent {}

    /** {@link LifeEffect.Rename} succeeded, so the replica now belongs to the lifecycle of its new name. */
    record Renamed() implements LifeEvent {}
}
