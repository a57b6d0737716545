package io.lograft.broker.queue.partition;

import io.lograft.broker.queue.Allowance;
import io.lograft.broker.queue.Company;
import io.lograft.broker.queue.Grant;
import io.lograft.broker.queue.LeasedSpan;
import io.lograft.broker.queue.QueueBatch;
import io.lograft.broker.queue.WorkerKind;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.PriorityQueue;

/**
 * Selects the records that a queue partition leases to a worker in one {@link Grant}, lowest offset first.
 *
 * <p>A record that crashes its worker also fails the records leased with it. So once half of the attempts are used, the
 * group size halves with each attempt, and the last attempt is delivered alone. If the previous attempt was lost with
 * its worker, a worker that runs several grants at once must also be idle. See {@link Company}.
 */
final class Picking {
    private final QueueLog log;
    private final Unfinished unfinished;
    private final Leases leases;
    private final Leases.Lease lease;
    private final Allowance allowance;
    private final int attemptsMax;

    /** For each key that a native worker has got, the record that may follow. */
    private final PriorityQueue<OpenRecord> followers = new PriorityQueue<>(OpenRecord.BY_OFFSET);

    private final List<ByteBuffer> batches = new ArrayList<>();
    private final List<LeasedSpan> spans = new ArrayList<>();
    private QueueBatch lastBatch;
    private long sizeBytes;
    private int count;
    private int countMax;
    private int keysLeft;
    private boolean isSuspect;
    private boolean wantsIdleWorker;
    private long spanFirst;
    private long spanLast;
    private int spanAttempt;

    Picking(
            QueueLog log,
            Unfinished unfinished,
            Leases leases,
            Leases.Lease lease,
            Allowance allowance,
            int attemptsMax) {
        this.log = log;
        this.unfinished = unfinished;
        this.leases = leases;
        this.lease = lease;
        this.allowance = allowance;
        this.attemptsMax = attemptsMax;
        this.countMax = allowance.recordsMax();
        this.keysLeft = Math.ceilDiv(unfinished.readyCount(), allowance.rivalCount() + 1);
    }

    Grant pick(long wallMs) {
        for (OpenRecord record = next(0); record != null; record = next(record.offset + 1)) {
            boolean isInLastBatch =
                    lastBatch != null && record.offset <= lastBatch.header().lastOffset();
            boolean isFull = count >= countMax && (allowance.isStrict() || isSuspect || !isInLastBatch);
            if (!suitsCompany(record)) {
                wantsIdleWorker = isLoneAttempt(record);
                break;
            }
            // Another partition has put records into the answer. Each call begins at another one, so this gets its
            // turn.
            boolean joinsOthers = !allowance.isFirst() && (isLastAttempt(record) || halvings(record) > 0);
            if (isFull || joinsOthers || (count > 0 && mustGoApart(record))) {
                break;
            }
            QueueBatch batch =
                    isInLastBatch ? lastBatch : log.batchAt(record.offset).orElse(null);
            if (batch == null) {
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
            return wantsIdleWorker ? Grant.FOR_IDLE_WORKER : Grant.NONE;
        }
        spans.add(new LeasedSpan(spanFirst, spanLast, spanAttempt));
        return new Grant(batches, spans, isSuspect, wantsIdleWorker);
    }

    private OpenRecord next(long fromOffset) {
        OpenRecord ready = keysLeft > 0 ? unfinished.records().readyFrom(fromOffset) : null;
        boolean isFollower = !followers.isEmpty() && (ready == null || followers.peek().offset < ready.offset);
        return isFollower ? followers.poll() : ready;
    }

    private boolean suitsCompany(OpenRecord record) {
        return switch (allowance.company()) {
            case UNKNOWN -> true;
            case SHARED -> !isLoneAttempt(record);
            case DRAINING -> false;
            case ALONE -> isLoneAttempt(record);
        };
    }

    private boolean isLoneAttempt(OpenRecord record) {
        return record.wasAbandoned && isLastAttempt(record);
    }

    private boolean mustGoApart(OpenRecord record) {
        return isLastAttempt(record) || (halvings(record) > 0) != isSuspect;
    }

    /** Kafka's brokers begin to halve at the third attempt at the earliest, and its clients' tests expect that. */
    private int halvings(OpenRecord record) {
        return record.attempts + 1 - Math.max(2, Math.ceilDiv(attemptsMax, 2));
    }

    private boolean isLastAttempt(OpenRecord record) {
        boolean isKafka = lease.holder.kind() == WorkerKind.KAFKA;
        return record.attempts >= Math.max(attemptsMax - 1, isKafka ? 2 : 1);
    }

    private boolean add(QueueBatch batch) {
        long total = sizeBytes + batch.header().sizeBytes();
        if (total > allowance.bytesMax() && !(allowance.isFirst() && batches.isEmpty())) {
            return false;
        }
        sizeBytes = total;
        lastBatch = batch;
        batches.add(batch.bytes());
        return true;
    }

    private void take(OpenRecord record) {
        if (count == 0 && (isLastAttempt(record) || halvings(record) > 0)) {
            isSuspect = true;
            // A new leader does not know the last group, and starts from the producer's batch.
            int half = record.groupSize > 0
                    ? record.groupSize / 2
                    : lastBatch.count() >> Math.clamp(halvings(record), 0, 31);
            countMax = Math.clamp(isLastAttempt(record) ? 1 : half, 1, countMax);
        }
        KeyLane lane = record.lane;
        keysLeft -= lane != null && lane.leasedCount == 0 ? 1 : 0;
        unfinished.lease(record, lease.holder);
        leases.add(lease, record);
        record.hasCompany = allowance.company() == Company.SHARED;
        // After a failure the key goes one record at a time, as the next ones would probably come back untried.
        if (lane != null && lease.holder.kind() == WorkerKind.NATIVE && record.attempts == 0 && lane.next() != null) {
            followers.add(lane.next());
        }
        if (count == 0 || record.offset != spanLast + 1 || record.attempts + 1 != spanAttempt) {
            if (count > 0) {
                spans.add(new LeasedSpan(spanFirst, spanLast, spanAttempt));
            }
            spanFirst = record.offset;
            spanAttempt = record.attempts + 1;
        }
        spanLast = record.offset;
        count++;
    }
}
