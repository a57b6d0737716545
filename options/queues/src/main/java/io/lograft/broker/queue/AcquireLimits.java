package io.lograft.broker.queue;

/**
 * Limits how many records and bytes a consumer of a queue may acquire from one partition in a
 * {@link QueueAcquireRequest}.
 *
 * @param isFirst true if the response is still empty, so that a batch larger than {@code bytesMax} may go into it
 * @param otherWaiterCount how many other consumers are waiting; some of the record keys that no consumer holds are left
 *     for them
 */
public record AcquireLimits(
        int recordsMax,
        int bytesMax,
        boolean isStrict,
        boolean isFirst,
        int otherWaiterCount,
        WorkerIsolation workerIsolation) {

    /** Allows this many records and no more, even if that splits a batch. There is no other limit. */
    public static AcquireLimits exactly(int recordsMax) {
        return new AcquireLimits(recordsMax, Integer.MAX_VALUE, true, true, 0, WorkerIsolation.UNKNOWN);
    }

    /** Allows this many records, and the rest of the last batch. There is no other limit. */
    private static AcquireLimits roughly(int recordsMax) {
        return new AcquireLimits(recordsMax, Integer.MAX_VALUE, false, true, 0, WorkerIsolation.UNKNOWN);
    }

    /** Returns the limits of a worker's whole request. */
    public static AcquireLimits of(QueueAcquireRequest demand) {
        AcquireLimits records = demand.isStrict() ? exactly(demand.recordsMax()) : roughly(demand.recordsMax());
        return records.withBytesMax(demand.bytesMax()).withIsolation(demand.workerIsolation());
    }

    /** Returns what remains after other partitions have added this much to the response. */
    public AcquireLimits minus(int records, long bytes) {
        return new AcquireLimits(
                recordsMax - records,
                (int) (bytesMax - bytes),
                isStrict,
                isFirst && records == 0,
                otherWaiterCount,
                workerIsolation);
    }

    public AcquireLimits withRecordsMax(int records) {
        return new AcquireLimits(records, bytesMax, isStrict, isFirst, otherWaiterCount, workerIsolation);
    }

    public AcquireLimits withBytesMax(int bytes) {
        return new AcquireLimits(recordsMax, bytes, isStrict, isFirst, otherWaiterCount, workerIsolation);
    }

    public AcquireLimits withOtherWorkers(int count) {
        return new AcquireLimits(recordsMax, bytesMax, isStrict, isFirst, count, workerIsolation);
    }

    public AcquireLimits withIsolation(WorkerIsolation isolation) {
        return new AcquireLimits(recordsMax, bytesMax, isStrict, isFirst, otherWaiterCount, isolation);
    }
}
