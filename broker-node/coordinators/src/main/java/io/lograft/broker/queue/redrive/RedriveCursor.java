package io.lograft.broker.queue.redrive;

import io.lograft.broker.queue.DeadLetterPosition;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import java.util.Optional;
import java.util.Set;

/**
 * The position in the dead-letter topic at which the next request of a redrive continues. A redrive offers a queue's
 * dead letters to its workers again. Losing the cursor is harmless, because a new redrive begins at the stored
 * positions.
 *
 * @param next the next dead letter to read; empty if the redrive has not begun this partition
 * @param endOffset where the redrive of this partition stops; -1 if it has not begun
 * @param waiting the deleted topics whose dead letters in this partition were postponed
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
