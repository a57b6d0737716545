package io.lograft.broker.queue.runtime;

import io.lograft.broker.queue.LetterPlace;
import io.lograft.broker.queue.redrive.RedriveEvent;
import io.lograft.model.PartitionId;
import java.util.concurrent.CompletableFuture;

/**
 * The consumer group {@code QUEUE.redrive}, in which clients keep the position if they steer a redrive themselves. A
 * broker's redrive honours it, and copies its own position there. That copy also reaches a mirror. The futures never fail.
 */
public interface RedriveGroup {
    /** Answers with {@link RedriveEvent.Positions} that has only the group's offsets, or with a failure. */
    CompletableFuture<RedriveEvent> offsets(String queue);

    /** Answers with {@link RedriveEvent.Stored}, or with a failure. */
    CompletableFuture<RedriveEvent> commit(String queue, PartitionId letters, LetterPlace next);
}
