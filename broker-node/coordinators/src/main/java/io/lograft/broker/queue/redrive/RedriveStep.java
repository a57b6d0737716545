package io.lograft.broker.queue.redrive;

import io.lograft.broker.queue.DeadLetterPosition;
import io.lograft.broker.queue.ParsedDeadLetter;
import io.lograft.model.PartitionId;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;

/**
 * The next I/O action of a redrive, which delivers a queue's dead-lettered records again. {@link RedriveProcedure}
 * chooses the step, and its caller carries it out. Each step is safe to repeat.
 */
public sealed interface RedriveStep {
    /** Loads the progress of earlier redrives. Results in {@link RedriveEvent.Positions}. */
    record LoadPositions() implements RedriveStep {}

    /**
     * Reads the queue's next dead letters. Results in {@link RedriveEvent.DeadLettersRead}.
     *
     * @param from empty for the log start. If the partition has lost that position, the read begins where its epoch
     *     ends
     * @param offsetMin the read begins no earlier than this
     * @param endOffset where the redrive ends; -1 for the current end
     */
    record Read(PartitionId deadLetterPartition, Optional<DeadLetterPosition> from, long offsetMin, long endOffset)
            implements RedriveStep {}

    /** Gets metadata that is no older than the dead letters. Results in {@link RedriveEvent.Topics}. */
    record FindTopics() implements RedriveStep {}

    /** Sends dead letters to the leaders of their source partitions. Results in {@link RedriveEvent.Offered}. */
    record Offer(PartitionId deadLetterPartition, SortedMap<PartitionId, List<ParsedDeadLetter>> bySource)
            implements RedriveStep {}

    /**
     * Like {@link Offer}, for dead letters that a user has selected.
     *
     * @param oldestOffset the partition has no dead letter of the queue before it
     */
    record OfferChosen(
            PartitionId deadLetterPartition, SortedMap<PartitionId, List<ParsedDeadLetter>> bySource, long oldestOffset)
            implements RedriveStep {}

    /** Stores that all dead letters before this position are done. Results in {@link RedriveEvent.Stored}. */
    record Store(PartitionId deadLetterPartition, DeadLetterPosition next) implements RedriveStep {}

    /** Ends the call. */
    record Finish(RedriveOutcome outcome) implements RedriveStep {}
}
