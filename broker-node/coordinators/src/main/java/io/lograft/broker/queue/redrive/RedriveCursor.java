package io.lograft.broker.queue.redrive;

import io.lograft.broker.queue.DeadLetterPosition;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import java.util.Optional;
import java.util.Set;

/**
 * Where the next call of the same redrive continues. Losing it loses nothing: a new redrive begins at the stored
 * positions.
 *
 * @param next empty if the partition is not begun
 * @param endOffset -1 if the partition is not begun
 * @param waiting the deleted topics whose letters in this partition were postponed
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
