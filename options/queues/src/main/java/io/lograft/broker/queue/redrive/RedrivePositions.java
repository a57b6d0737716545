package io.lograft.broker.queue.redrive;

import io.lograft.broker.queue.DeadLetterPosition;
import io.lograft.model.PartitionId;
import java.util.Map;

/**
 * How far earlier redrives of a queue have come in its dead-letter topic.
 *
 * @param stored with the queue
 * @param committed by the group {@code QUEUE.redrive}, in which clients keep the position if they steer a redrive
 */
public record RedrivePositions(Map<PartitionId, DeadLetterPosition> stored, Map<PartitionId, GroupOffset> committed) {
    /** {@code isCopy} is true if a broker has committed the offset, as a copy of its stored position. */
    public record GroupOffset(long offset, boolean isCopy) {
        /** The text beside an offset that a broker has committed. */
        public static final String COPY_TEXT = "copy of the queue's position";
    }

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
