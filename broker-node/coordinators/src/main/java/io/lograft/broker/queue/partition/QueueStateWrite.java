package io.lograft.broker.queue.partition;

import io.lograft.broker.queue.DeadLetterRedriveProgress;
import io.lograft.model.PartitionId;
import java.util.Map;
import java.util.SortedMap;

/**
 * One atomic write of a queue partition's state to {@code __share_group_state}.
 *
 * @param pages the encoded delivery states of unfinished records, in chunks keyed by page number; an empty page means
 *     that all its records are finished
 * @param redriven how far each dead-letter partition has been offered for delivery again
 * @param change the number of the last state change that this write persists, along with all earlier ones
 */
public record QueueStateWrite(
        QueueStateHeader head,
        SortedMap<Long, byte[]> pages,
        Map<PartitionId, DeadLetterRedriveProgress> redriven,
        long change) {}
