package io.lograft.broker.queue;

import java.nio.ByteBuffer;
import java.util.List;

/**
 * The records of one partition that a queue has leased to, that is, locked for, one worker (consumer) in one call.
 *
 * @param isSuspect true if processing these records has failed often, so no other record should be delivered with them
 * @param wantsIdleWorker true if the partition's next record may be crashing workers, and so waits for a worker that
 *     holds no other record ({@link WorkerIsolation#ALONE})
 */
public record QueueLeaseGrant(
        List<ByteBuffer> batches, List<QueueLeasedRange> ranges, boolean isSuspect, boolean wantsIdleWorker) {
    public static final QueueLeaseGrant NONE = new QueueLeaseGrant(List.of(), List.of(), false, false);
    public static final QueueLeaseGrant FOR_IDLE_WORKER = new QueueLeaseGrant(List.of(), List.of(), false, true);
}
