package io.lograft.broker.queue.runtime;

import io.lograft.broker.queue.DeadLetterPosition;
import io.lograft.broker.queue.redrive.RedriveEvent;
import io.lograft.model.PartitionId;
import java.util.concurrent.CompletableFuture;

/**
 * Reads and commits the offsets of the consumer group {@code QUEUE.redrive}, where a client-driven redrive keeps its
 * position. A broker-driven redrive honours that position, and copies its own there, which also carries it to a mirror.
 * The futures never fail.
 */
public interface RedriveGroupOffsetStore {
    /** Returns {@link RedriveEvent.Positions} with only the group's offsets, or a failure. */
    CompletableFuture<RedriveEvent> offsets(String queue);

    /** Commits the position, and returns {@link RedriveEvent.Stored} or a failure. */
    CompletableFuture<RedriveEvent> commit(String queue, PartitionId letters, DeadLetterPosition next);
}
