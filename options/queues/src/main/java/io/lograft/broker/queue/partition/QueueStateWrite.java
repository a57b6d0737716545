package io.lograft.broker.queue.partition;

import io.lograft.broker.queue.DeadLetterRedriveProgress;
import io.lograft.model.PartitionId;
import java.util.Map;
import java.util.SortedMap;

/**
 * One atomic write to {@code __share_group_state}, with the state of a queue on one partition.
 *
 * @param pages the encoded delivery states of unfinished records, split into numbered pages. An empty page means that
 *     all its records are finished
 * @param redriven for each partition of the dead-letter topic, the position up to which its records have been offered
 *     to the queue's consumers again
 * @param change the sequence number of the newest state change that this write persists, along with all earlier changes
 */
public record QueueStateWrite(
        QueueStateHeader head,
        SortedMap<Long, byte[]> pages,
        Map<PartitionId, DeadLetterRedriveProgress> redriven,
        long change) {}
