package io.lograft.broker.queue.partition;

import io.lograft.broker.queue.DeadLetterRedriveProgress;
import io.lograft.model.PartitionId;
import java.util.Map;
import java.util.SortedMap;

/**
 * One atomic write of a queue partition's state to {@code __share_group_state}.
 *
 * @param pages by number; a page without bytes is finished
 * @param redriven the redrive progress in each dead-letter partition
 * @param change all changes up to this number are persisted with this write
 */
public record QueueStateWrite(
        QueueStateHeader head,
        SortedMap<Long, byte[]> pages,
        Map<PartitionId, DeadLetterRedriveProgress> redriven,
        long change) {}
