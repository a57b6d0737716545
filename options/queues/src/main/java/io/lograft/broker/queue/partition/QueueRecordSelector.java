package io.lograft.broker.queue.partition;

import io.lograft.broker.queue.AcquireLimits;
import io.lograft.broker.queue.QueueLeaseGrant;
import io.lograft.broker.queue.QueueLeasedRange;
import io.lograft.broker.queue.QueueRecordBatchView;
import io.lograft.broker.queue.QueueWorkerKind;
import io.lograft.broker.queue.WorkerIsolation;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.PriorityQueue;

/**
 * Selects the records that a partition of a queue delivers together to one worker, lowest offset first. The result is a
 * {@link QueueLeaseGrant}.
 *
 * <p>A record that crashes its worker also fails the records delivered with it. So once a record has used half of its
 * delivery attempts, each further attempt delivers it in a set half as large. The last attempt delivers it alone.
 *
 * <p>Some workers process several deliveries at once. If a record's previous worker was lost, such a worker must be
 * idle to get the record's last attempt. See {@link WorkerIsolation}.
 */
final class QueueRecordSelector {
    private final QueuePartitionLogView log;
    private final QueueRecordStateTracker unfinished;
    private final QueueLeaseTracker leases;
    private final QueueLeaseTracker.Lease lease;
    private final AcquireLimits limits;
    private final int attemptsMax;

    /** For each key that a native worker has got, the record that may follow. */
    private final PriorityQueue<OpenQueueRecord> followers = new PriorityQueue<>(OpenQueueRecord.BY_OFFSET);

    private final List<ByteBuffer> batches = new ArrayList<>();
    private final List<QueueLeasedRange> ranges = new ArrayList<>();
    private QueueRecordBatchView lastBatch;
    private long sizeBytes;
    private int count;
    private int countMax;
    private int keysLeft;
    private boolean isSuspect;
    private boolean wantsIdleWorker;
    private long rangeFirst;
    private long rangeLast;
    private int rangeAttempt;

    QueueRecordSelector(
            QueuePartitionLogView log,
            QueueRecordStateTracker unfinished,
            QueueLeaseTracker leases,
            QueueLeaseTracker.Lease lease,
            AcquireLimits limits,
            int attemptsMax) {
        this.log = log;
        this.unfinished = unfinished;
        this.leases = leases;
        this.lease = lease;
        this.limits = limits;
        this.attemptsMax = attemptsMax;
        this.countMax = limits.recordsMax();
        this.keysLeft = Math.ceilDiv(unfinished.readyCount(), limits.otherWaiterCount() + 1);
    }

    QueueLeaseGrant select(long wallMs) {
        for (OpenQueueRecord record = next(0); record != null; record = next(record.offset + 1)) {
            boolean isInLastBatch =
                    lastBatch != null && record.offset <= lastBatch.header().lastOffset();
            boolean isFull = count >= countMax && (limits.isStrict() || isSuspect || !isInLastBatch);
            if (!fitsIsolation(record)) {
                wantsIdleWorker = isLoneAttempt(record);
                break;
            }
            // Another partition has put records into the answer. Each call begins at another one, so this gets its
            // turn.
            boolean joinsOthers = !limits.isFirst() && (isLastAttempt(record) || halvings(record) > 0);
            if (isFull || joinsOthers || (count > 0 && needsSeparateGrant(record))) {
                break;
            }
            QueueRecordBatchView batch =
                    isInLastBatch ? lastBatch : log.batchAt(record.offset).orElse(null);
            if (batch == null || (!isInLastBatch && overlapsLastBatch(batch))) {
                break;
            }
            if (!batch.contains(record.offset)) {
                unfinished.finish(record);
            } else if (record.dueMs > wallMs) {
                // The clock has jumped back since the record became due.
                unfinished.giveBack(record);
            } else if (isInLastBatch || add(batch)) {
                take(record);
            } else {
                break;
            }
        }
        if (count == 0) {
            return wantsIdleWorker ? QueueLeaseGrant.FOR_IDLE_WORKER : QueueLeaseGrant.NONE;
        }
        ranges.add(new QueueLeasedRange(rangeFirst, rangeLast, rangeAttempt));
        return new QueueLeaseGrant(batches, ranges, isSuspect, wantsIdleWorker);
    }

    private OpenQueueRecord next(long fromOffset) {
        OpenQueueRecord ready = keysLeft > 0 ? unfinished.records().readyFrom(fromOffset) : null;
        boolean isFollower = !followers.isEmpty() && (ready == null || followers.peek().offset < ready.offset);
        return isFollower ? followers.poll() : ready;
    }

    /** Remote storage may return a part of a batch, and then the whole batch. A worker must not get a record twice. */
    private boolean overlapsLastBatch(QueueRecordBatchView batch) {
        return lastBatch != null
                && batch.header().baseOffset() <= lastBatch.header().lastOffset();
    }

    private boolean fitsIsolation(OpenQueueRecord record) {
        return switch (limits.workerIsolation()) {
            case UNKNOWN -> true;
            case SHARED -> !isLoneAttempt(record);
            case DRAINING -> false;
            case ALONE -> isLoneAttempt(record);
        };
    }

    private boolean isLoneAttempt(OpenQueueRecord record) {
        return record.wasAbandoned && isLastAttempt(record);
    }

    private boolean needsSeparateGrant(OpenQueueRecord record) {
        return isLastAttempt(record) || (halvings(record) > 0) != isSuspect;
    }

    /** Kafka's brokers begin to halve at the third attempt at the earliest, and its clients' tests expect that. */
    private int halvings(OpenQueueRecord record) {
        return record.attempts + 1 - Math.max(2, Math.ceilDiv(attemptsMax, 2));
    }

    private boolean isLastAttempt(OpenQueueRecord record) {
        boolean isKafka = lease.holder.kind() == QueueWorkerKind.KAFKA;
        return record.attempts >= Math.max(attemptsMax - 1, isKafka ? 2 : 1);
    }

    private boolean add(QueueRecordBatchView batch) {
        long total = sizeBytes + batch.header().sizeBytes();
        if (total > limits.bytesMax() && !(limits.isFirst() && batches.isEmpty())) {
            return false;
        }
        sizeBytes = total;
        lastBatch = batch;
        batches.add(batch.bytes());
        return true;
    }

    private void take(OpenQueueRecord record) {
        if (count == 0 && (isLastAttempt(record) || halvings(record) > 0)) {
            isSuspect = true;
            // A new leader does not know the last group, and starts from the producer's batch.
            int half = record.groupSize > 0
                    ? record.groupSize / 2
                    : lastBatch.count() >> Math.clamp(halvings(record), 0, 31);
            countMax = Math.clamp(isLastAttempt(record) ? 1 : half, 1, countMax);
        }
        QueueKeyBacklog lane = record.lane;
        keysLeft -= lane != null && lane.leasedCount == 0 ? 1 : 0;
        unfinished.lease(record, lease.holder);
        leases.add(lease, record);
        record.wasWorkerShared = limits.workerIsolation() == WorkerIsolation.SHARED;
        // After a failure the key goes one record at a time, as the next ones would probably come back untried.
        if (lane != null
                && lease.holder.kind() == QueueWorkerKind.NATIVE
                && record.attempts == 0
                && lane.next() != null) {
            followers.add(lane.next());
        }
        if (count == 0 || record.offset != rangeLast + 1 || record.attempts + 1 != rangeAttempt) {
            if (count > 0) {
                ranges.add(new QueueLeasedRange(rangeFirst, rangeLast, rangeAttempt));
            }
            rangeFirst = record.offset;
            rangeAttempt = record.attempts + 1;
        }
        rangeLast = record.offset;
        count++;
    }
}
