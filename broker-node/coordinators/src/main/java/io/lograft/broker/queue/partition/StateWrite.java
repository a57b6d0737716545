package io.lograft.broker.queue.partition;

import io.lograft.broker.queue.LetterProgress;
import io.lograft.model.PartitionId;
import java.util.Map;
import java.util.SortedMap;

/**
 * Changes that the store must take all or not at all.
 *
 * @param pages by number; one without bytes is finished
 * @param redriven how far the letters of each partition of dead letters were taken
 * @param change all changes up to this number are stored with this write
 */
public record StateWrite(
        QueueHead head, SortedMap<Long, byte[]> pages, Map<PartitionId, LetterProgress> redriven, long change) {}
