package io.lograft.broker.queue;

import io.lograft.model.PartitionId;
import java.util.List;

/**
 * A consumer's request to acquire records from a queue. The limits apply to all partitions together.
 *
 * @param bytesMax the maximum size of the batches, unless the first one alone is larger
 * @param isStrict false if the last batch may be acquired whole, beyond {@code recordsMax}
 * @param waitMs how long to wait if there is no record
 */
public record QueueAcquireRequest(
        List<PartitionId> partitions,
        int recordsMax,
        int bytesMax,
        boolean isStrict,
        long waitMs,
        WorkerIsolation workerIsolation) {}
