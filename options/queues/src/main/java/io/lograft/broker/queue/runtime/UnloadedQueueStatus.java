package io.lograft.broker.queue.runtime;

import io.lograft.broker.queue.QueueClockReading;
import io.lograft.broker.queue.partition.QueuePartitionCore;
import io.lograft.broker.replica.runtime.ReplicaReadBounds;
import io.lograft.proto.v1.QueuePartitionReport;

/**
 * Extrapolates the metrics of an idle queue partition whose state was unloaded from memory. Such a partition has no
 * consumers, so its backlog only grows and ages.
 *
 * @param highWatermark the log's high watermark when the state was unloaded
 * @param nextDueInMs the time from the unloading until the next record is due; Long.MAX_VALUE for never
 */
record UnloadedQueueStatus(QueuePartitionReport last, long atMs, long highWatermark, long nextDueInMs) {

    static UnloadedQueueStatus of(QueuePartitionCore core, ReplicaReadBounds view, QueueClockReading time) {
        return new UnloadedQueueStatus(
                core.status("", time), time.nowMs(), view.highWatermark(), core.nextEventInMs(time));
    }

    /**
     * Returns true if the queue's state must be loaded to know the age of the oldest waiting record. That is so if that
     * record has been deleted, or if no record was waiting and one may be now.
     */
    boolean isOutdated(ReplicaReadBounds view, QueueClockReading time) {
        boolean mayWait = view.highWatermark() > highWatermark || time.nowMs() - atMs >= nextDueInMs;
        return view.logStartOffset() > last.getStartOffset() || (last.getOldestAgeMs() == 0 && mayWait);
    }

    /** New records count as ready. */
    QueuePartitionReport status(ReplicaReadBounds view, QueueClockReading time) {
        long added = Math.max(0, view.highWatermark() - highWatermark);
        return last.toBuilder()
                .setEndOffset(last.getEndOffset() + added)
                .setReady(last.getReady() + added)
                .setOldestAgeMs(last.getOldestAgeMs() == 0 ? 0 : last.getOldestAgeMs() + time.nowMs() - atMs)
                .build();
    }
}
