package io.lograft.broker.group;

import io.lograft.model.DeletionGate;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** The group coordinator's immutable view of the cluster's topic metadata. */
public interface GroupCoordinatorTopicView {
    /** The sorted names that a pattern may match. They lack internal topics, and those that a restore has replaced. */
    List<String> names();

    /** Returns true if this reader's subscription patterns are allowed to match the topic. */
    default boolean isVisible(String reader, String topic) {
        return true;
    }

    /** Returns the gate that offsets and groups must pass to expire. */
    default DeletionGate deletionGate() {
        return DeletionGate.OPEN;
    }

    /**
     * Returns true if the record at this offset is known to be deleted. The answer may be late, so ask again about once
     * a minute.
     */
    default boolean isDeleted(PartitionId partition, long offset) {
        return true;
    }

    /** Returns true while the metadata may lack topics or queues, so that a new member could skip records. */
    default boolean isUnconfirmed() {
        return false;
    }

    /** Returns the names of the topics for which a Kafka Streams application with this id waits. */
    default List<String> unconfirmedChangelogs(String application) {
        return List.of();
    }

    /** Returns the name of the mirror that copies this topic, or empty if the topic is not a read-only copy. */
    default Optional<String> mirrorOf(TopicId id) {
        return Optional.empty();
    }

    Optional<Topic> find(String name);

    /** Returns true if a topic has this id, and false if the topic was deleted, or recreated under another id. */
    boolean exists(TopicId id);

    /** Returns true if the topic exists and has a partition of this number. */
    boolean exists(PartitionId partition);

    /**
     * Where a restore will cut the partition of a deleted topic, which is {@code Long.MAX_VALUE} if it keeps all records.
     * While deletions are paused, that includes a topic which the metadata do not know. Empty for any other partition.
     */
    default OptionalLong restorableEnd(PartitionId partition) {
        return OptionalLong.empty();
    }

    /**
     * Returns true if the partition belongs to a deleted topic, and may lack its last records once the topic is
     * restored.
     */
    default boolean isCutByRestore(PartitionId partition) {
        return restorableEnd(partition).orElse(Long.MAX_VALUE) < Long.MAX_VALUE;
    }

    /** The partition's leader epoch; -1 if it does not exist. */
    default int leaderEpoch(PartitionId partition) {
        return -1;
    }

    /**
     * Where the records up to this leader epoch end, if the topic was restored after that epoch. Those that followed
     * them are lost, and their offsets are used again. An epoch of -1 is some epoch before the last restore.
     */
    default OptionalLong restoredEnd(PartitionId partition, int leaderEpoch) {
        return OptionalLong.empty();
    }

    /** Where the uploaded records up to this leader epoch end. */
    default long uploadedEnd(PartitionId partition, int leaderEpoch) {
        return Long.MAX_VALUE;
    }

    /** A topic that exists. {@code incarnation} rises whenever it is restored or renamed. */
    record Topic(TopicId id, String name, int partitionCount, int incarnation) {}
}
