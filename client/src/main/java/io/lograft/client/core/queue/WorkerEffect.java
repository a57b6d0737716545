package io.lograft.client.core.queue;

import io.lograft.model.Failure;
import io.lograft.model.PartitionId;
import java.util.List;

/** What a worker's shell has to do. */
public sealed interface WorkerEffect<R> {

    /** Asks a leader for up to this many records. */
    record Grant<R>(int leader, int records, Company company) implements WorkerEffect<R> {}

    /** What runs beside the records of a grant. The protocol's {@code WorkerCompany} explains the values. */
    enum Company {
        SHARED,
        DRAINING,
        ALONE
    }

    /** Sends settlements. The leader first takes up the leases in {@code reclaim}. */
    record Settle<R>(int leader, long number, PartitionId partition, List<OffsetRun> reclaim, List<Said> spans)
            implements WorkerEffect<R> {}

    /** The last news of a record, which comes once. Without a failure, its settlement is stored. */
    record Ended<R>(R record, Failure failure) implements WorkerEffect<R> {}

    record Renewed<R>(R record) implements WorkerEffect<R> {}

    /** One verdict for a run of offsets. */
    record Said(long first, long last, WorkerVerdict verdict) {}
}
