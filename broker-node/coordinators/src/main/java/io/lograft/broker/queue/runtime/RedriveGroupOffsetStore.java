package io.lograft.broker.queue.runtime;

import io.lograft.broker.queue.DeadLetterPosition;
import io.lograft.broker.queue.redrive.RedriveEvent;
import io.lograft.model.PartitionId;
import java.util.concurrent.CompletableFuture;

/**
 * Reads and commits the offsets of the consumer group {@code QUEUE.redrive}. They record how far a queue's dead letters
 * have been redriven, that is, offered to the workers again.
 *
 * <p>A redrive run by a client keeps its position in this group. A redrive run by a broker honours the group's position
 * and also commits to the group, so that mirrors copy the position too. The returned futures never fail.
 */
public interface RedriveGroupOffsetStore {
    /** Returns {@link RedriveEvent.Positions} with only the group's offsets, or a failure. */
    CompletableFuture<RedriveEvent> offsets(String queue);

    /** Commits the position, and returns {@link RedriveEvent.Stored} or a failure. */
    CompletableFuture<RedriveEvent> commit(String queue, PartitionId letters, DeadLetterPosition next);
}
