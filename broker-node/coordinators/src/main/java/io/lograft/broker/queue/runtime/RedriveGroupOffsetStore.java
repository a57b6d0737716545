package io.lograft.broker.queue.runtime;

import io.lograft.broker.queue.DeadLetterPosition;
import io.lograft.broker.queue.redrive.RedriveEvent;
import io.lograft.model.PartitionId;
import java.util.concurrent.CompletableFuture;

/**
 * Reads and commits the progress of a redrive, which offers the dead letters of a queue to its consumers again. The
 * progress is stored as the offsets of the consumer group {@code QUEUE.redrive}.
 *
 * <p>Either a client or a broker can run a redrive. A client keeps its progress in that group. A broker honours the
 * group's offsets, and commits its own progress there too, so that mirrors copy the progress to other clusters along
 * with the other group offsets. The returned futures never fail.
 */
public interface RedriveGroupOffsetStore {
    /** Returns {@link RedriveEvent.Positions} with only the group's offsets, or a failure. */
    CompletableFuture<RedriveEvent> offsets(String queue);

    /** Commits the position, and returns {@link RedriveEvent.Stored} or a failure. */
    CompletableFuture<RedriveEvent> commit(String queue, PartitionId letters, DeadLetterPosition next);
}
