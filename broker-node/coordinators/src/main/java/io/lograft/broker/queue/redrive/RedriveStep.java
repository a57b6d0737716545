package io.lograft.broker.queue.redrive;

import io.lograft.broker.queue.Letter;
import io.lograft.broker.queue.LetterPlace;
import io.lograft.model.PartitionId;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;

/** What a {@link RedriveProcedure} needs done next. Each step may be repeated. */
public sealed interface RedriveStep {
    /** Answered with {@link RedriveEvent.Positions}. */
    record LoadPositions() implements RedriveStep {}

    /**
     * Reads the next letters of the queue. Answered with {@link RedriveEvent.LettersRead}.
     *
     * @param from empty for the log start. If the partition has lost that place, the read begins where its epoch ends
     * @param offsetMin the read begins no earlier than this
     * @param endOffset where the redrive ends; -1 for the present end
     */
    record Read(PartitionId letters, Optional<LetterPlace> from, long offsetMin, long endOffset)
            implements RedriveStep {}

    /** Answered with {@link RedriveEvent.Topics}, from metadata that are not older than the letters. */
    record FindTopics() implements RedriveStep {}

    /** Takes letters to the leaders of their records. Answered with {@link RedriveEvent.Offered}. */
    record Offer(PartitionId letters, SortedMap<PartitionId, List<Letter>> bySource) implements RedriveStep {}

    /**
     * As {@link Offer}, for letters that a user has chosen.
     *
     * @param oldestOffset the partition has no letter of the queue before it
     */
    record OfferChosen(PartitionId letters, SortedMap<PartitionId, List<Letter>> bySource, long oldestOffset)
            implements RedriveStep {}

    /** Stores that all letters before the place are done. Answered with {@link RedriveEvent.Stored}. */
    record Store(PartitionId letters, LetterPlace next) implements RedriveStep {}

    /** Ends the call. */
    record Finish(RedriveOutcome outcome) implements RedriveStep {}
}
