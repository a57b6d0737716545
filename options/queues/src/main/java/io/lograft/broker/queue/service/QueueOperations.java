package io.lograft.broker.queue.service;

import io.lograft.broker.queue.DeadLetterPosition;
import io.lograft.broker.queue.QueueAdminResult;
import io.lograft.broker.queue.QueueDeliverySettings;
import io.lograft.broker.queue.QueuePartitionAdminOperation;
import io.lograft.broker.queue.QueueWorkerKind;
import io.lograft.metadata.setting.Setting;
import io.lograft.model.ErrorCode;
import io.lograft.model.PartitionId;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The operations on queues that a broker offers to all client protocols: consumer sessions, admin commands and
 * deletion. The group coordinator checks membership, and each protocol's request handlers check permissions. No future
 * completes exceptionally. Thread-safe.
 */
public interface QueueOperations {

    /** The outcome of a call about a whole queue, and the names of the topics that the queue had started on. */
    record QueueTopics(ErrorCode error, String message, List<String> topics) {}

    /**
     * Opens a session, which must be closed. A partition starts by {@code share.auto.offset.reset} when first used, if
     * {@link QueueExistenceChecker} confirms that the queue exists.
     */
    WorkerSession open(String queue, String member, QueueWorkerKind kind, WorkerSession.Listener listener);

    /** Takes the command to the partition's leader, on whichever broker that is. Makes one attempt. */
    CompletableFuture<QueueAdminResult> command(
            String queue, PartitionId partition, QueuePartitionAdminOperation command);

    /** Returns the topics for which the queue has state. */
    CompletableFuture<QueueTopics> topics(String queue);

    /** Deletes the queue's state for all partitions of these topics, or of all topics if there is no list. */
    CompletableFuture<QueueTopics> delete(String queue, Optional<List<String>> topics);

    /** Gives the queue the position of its redrives from a backup, unless it has a later one. */
    CompletableFuture<QueueAdminResult> restoreRedrive(String queue, PartitionId letters, DeadLetterPosition next);

    /** Removes the queue's stored positions of redrives, so that the offsets of the group {@code QUEUE.redrive} count. */
    CompletableFuture<QueueAdminResult> removeRedrivePositions(String queue);

    /** The queue's settings, with this broker's defaults. */
    QueueDeliverySettings policy(String queue);

    /** A group's value of any setting of queues, or else this broker's. */
    <T> T setting(String queue, Setting<T> setting);
}
