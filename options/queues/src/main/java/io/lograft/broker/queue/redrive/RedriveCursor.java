package io.lograft.broker.queue.redrive;

import io.lograft.broker.queue.DeadLetterPosition;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import java.util.Optional;
import java.util.Set;

/**
 * Marks how far a redrive has read a dead-letter topic. A redrive offers the dead-lettered records of a queue to its
 * consumers again. It may take several requests, and each continues at the cursor that the previous one returned.
 * Losing the cursor is harmless, because the brokers also store the progress, and a new redrive begins there.
 *
 * @param next the next dead letter to read; empty if the redrive has not begun {@code deadLetterPartition}
 * @param endOffset where the redrive of that partition stops; -1 if it has not begun
 * @param waiting the source topics whose dead letters in that partition were postponed, because the topics are deleted
 *     but may be restored
 */
public record RedriveCursor(
        PartitionId deadLetterPartition, Optional<DeadLetterPosition> next, long endOffset, Set<TopicId> waiting) {
    public RedriveCursor {
        waiting = Set.copyOf(waiting);
    }

    static RedriveCursor before(PartitionId letters) {
        return new RedriveCursor(letters, Optional.empty(), -1, Set.of());
    }
}
