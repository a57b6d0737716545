package io.lograft.broker.queue.redrive;

import io.lograft.broker.access.RequestFailedException;
import io.lograft.broker.queue.DeadLetterPosition;
import io.lograft.broker.queue.ParsedDeadLetter;
import io.lograft.model.Failure;
import io.lograft.model.PartitionId;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;

/**
 * What a redrive of one queue does in the cluster. Each method waits for its result, throws
 * {@link RequestFailedException} if it fails, and is safe to repeat.
 */
public interface RedriveActions {
    /**
     * Which dead letters to read.
     *
     * @param from empty for the log start. If the partition has lost that position, the read begins where its epoch ends
     * @param offsetMin the read begins no earlier than this
     * @param endOffset where the redrive ends; -1 for the current end
     */
    record Read(PartitionId deadLetterPartition, Optional<DeadLetterPosition> from, long offsetMin, long endOffset) {}

    /** {@code next} is the position after all that was read, including other queues' dead letters. */
    record Letters(List<ParsedDeadLetter> letters, DeadLetterPosition next, long endOffset) {}

    /**
     * Dead letters for the leaders of their source partitions.
     *
     * @param oldestOffset present if a user has selected them. The partition has no dead letter of the queue before it
     */
    record Offer(
            PartitionId deadLetterPartition,
            SortedMap<PartitionId, List<ParsedDeadLetter>> bySource,
            OptionalLong oldestOffset) {}

    /** The counts are of the partitions that have answered, also if another one has failed. */
    record Offered(long offered, long skipped, Optional<Failure> failure) {}

    RedrivePositions positions();

    Letters read(Read read);

    /** Returns metadata that are no older than the dead letters. */
    DeadLetterSourceResolver topics();

    Offered offer(Offer offer);

    /** Stores that all dead letters before this position are done. */
    void store(PartitionId deadLetterPartition, DeadLetterPosition next);
}
