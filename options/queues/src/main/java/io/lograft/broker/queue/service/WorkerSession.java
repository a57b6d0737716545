package io.lograft.broker.queue.service;

import io.lograft.broker.queue.QueueAcquireRequest;
import io.lograft.broker.queue.QueueAcquireResult;
import io.lograft.broker.queue.QueueOffsetRange;
import io.lograft.broker.queue.QueueSettleResult;
import io.lograft.broker.queue.QueueSettlement;
import io.lograft.model.PartitionId;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * The broker's side of one session with a queue worker, through which the worker acquires and acknowledges records of
 * the partitions that this broker leads. Calls take effect in order. The returned futures never fail. They complete on
 * the queue's loop, which must not be blocked. Thread-safe.
 */
public interface WorkerSession {

    /** Notified of leases that ended without a settlement. Called on the queue's loop. */
    interface Listener {
        Listener NONE = (partition, offsets) -> {};

        void leasesLost(PartitionId partition, List<QueueOffsetRange> offsets);
    }

    /**
     * Leases records. Completes as soon as a partition yields records or an error, or with an empty list after the
     * request's wait time. A session has at most one waiting call of this method or {@link #awaitWork}; a new one
     * completes the old one empty.
     */
    CompletableFuture<List<QueueAcquireResult>> acquire(QueueAcquireRequest demand);

    /**
     * Leases nothing, and completes with the partitions that have work or an error; {@link #acquire} then tells which.
     * Only as many workers are told as there are records, and more if those do not come for them.
     */
    CompletableFuture<List<PartitionId>> awaitWork(List<PartitionId> partitions, long waitMs);

    /** Ends the waiting call with an empty list. */
    void stopWaiting();

    /**
     * Settles or renews records that this member holds, by whichever of its sessions. Completes once that is stored.
     *
     * @param settlements in ascending order, without overlaps
     */
    CompletableFuture<QueueSettleResult> settle(PartitionId partition, List<QueueSettlement> settlements);

    /**
     * Reclaims leases that a former leader granted. A new leader leases nothing in its first second, to leave time for
     * this. The result lists the offsets that could not be leased.
     */
    CompletableFuture<QueueSettleResult> reclaim(PartitionId partition, List<QueueOffsetRange> offsets);

    /** Ends the waiting call, and releases the records that this session holds. Their attempts count. */
    CompletableFuture<Void> close();
}
