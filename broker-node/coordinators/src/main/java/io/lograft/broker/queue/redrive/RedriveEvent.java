package io.lograft.broker.queue.redrive;

import io.lograft.broker.queue.DeadLetterPosition;
import io.lograft.broker.queue.ParsedDeadLetter;
import io.lograft.model.ErrorCode;
import io.lograft.model.FailedResult;
import io.lograft.model.Failure;
import io.lograft.model.PartitionId;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The result of one {@link RedriveStep} of a redrive, which offers a queue's dead-lettered records to its workers
 * again. Any step may result in {@link Failed}.
 */
public sealed interface RedriveEvent {
    /**
     * How far earlier redrives have come.
     *
     * @param stored with the queue
     * @param committed by the group {@code QUEUE.redrive}, in which clients keep the position if they steer a redrive
     */
    record Positions(Map<PartitionId, DeadLetterPosition> stored, Map<PartitionId, GroupOffset> committed)
            implements RedriveEvent {
        /** Returns the offset below which a client has already redriven the dead letters. */
        long offsetMin(PartitionId letters) {
            GroupOffset ofGroup = committed.get(letters);
            // A copy has no epoch to show that its letters were lost, so it counts only where the original is missing.
            return ofGroup == null || (ofGroup.isCopy() && stored.containsKey(letters)) ? 0 : ofGroup.offset();
        }

        boolean havePassed(PartitionId letters, DeadLetterPosition place) {
            return place.offset() < offsetMin(letters)
                    || (stored.containsKey(letters) && place.isBefore(stored.get(letters)));
        }
    }

    /** {@code isCopy} is true if a broker has committed the offset, as a copy of its stored position. */
    record GroupOffset(long offset, boolean isCopy) {
        /** The text beside an offset that a broker has committed. */
        public static final String COPY_TEXT = "copy of the queue's position";
    }

    /**
     * The result of a read. {@code next} is the position after all that was read, including other queues' dead letters.
     */
    record DeadLettersRead(List<ParsedDeadLetter> letters, DeadLetterPosition next, long endOffset)
            implements RedriveEvent {}

    record Topics(DeadLetterSourceResolver topics) implements RedriveEvent {}

    /** The counts are of the partitions that have answered, also if another one has failed. */
    record Offered(long offered, long skipped, Optional<Failed> failure) implements RedriveEvent {}

    record Stored() implements RedriveEvent {}

    record Failed(Failure failure) implements RedriveEvent, FailedResult {
        public Failed(ErrorCode code, String message) {
            this(new Failure(code, message));
        }
    }
}
