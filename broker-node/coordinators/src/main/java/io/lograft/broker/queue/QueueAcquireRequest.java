package io.lograft.broker.queue;

import io.lograft.model.PartitionId;
import java.util.List;

/**
 * A queue worker's request to acquire records. The limits apply to all partitions together.
 *
 * @param bytesMax of the batches, unless the first one alone is larger
 * @param isStrict false if the last batch may be leased whole, beyond {@code recordsMax}
 * @param waitMs how long to wait if there is no record
 */
public record QueueAcquireRequest(
        List<PartitionId> partitions,
        int recordsMax,
        int bytesMax,
        boolean isStrict,
        long waitMs,
        WorkerIsolation workerIsolation) {

    public QueueAcquireRequest(
            List<PartitionId> partitions, int recordsMax, int bytesMax, boolean isStrict, long waitMs) {
        this(partitions, recordsMax, bytesMax, isStrict, waitMs, WorkerIsolation.UNKNOWN);
    }
}
