package io.lograft.client.core.queue;

import io.lograft.model.Failure;
import io.lograft.model.PartitionId;
import java.util.List;

/**
 * An action that {@link QueueWorkerCore}, the I/O-free state machine of the SDK's queue consumer, requests from its
 * caller.
 */
public sealed interface QueueWorkerEffect<R> {

    /** Asks a leader for up to this many records. */
    record Grant<R>(int leader, int records, WorkerIsolation isolation) implements QueueWorkerEffect<R> {}

    /**
     * Whether other records may run concurrently with those of a grant. The protocol's {@code WorkerCompany} explains
     * the values.
     */
    enum WorkerIsolation {
        SHARED,
        DRAINING,
        ALONE
    }

    /** Sends settlements. The leader first restores the leases in {@code reclaim}. */
    record Settle<R>(
            int leader, long number, PartitionId partition, List<LeasedOffsetRange> reclaim, List<SettledRange> spans)
            implements QueueWorkerEffect<R> {}

    /** Reports a record's final result, exactly once. Without a failure, its settlement is stored. */
    record Ended<R>(R record, Failure failure) implements QueueWorkerEffect<R> {}

    record Renewed<R>(R record) implements QueueWorkerEffect<R> {}

    /** One settlement for an inclusive range of offsets. */
    record SettledRange(long first, long last, QueueWorkerDecision decision) {}
}
