package io.lograft.broker.queue.partition;

import io.lograft.broker.queue.QueueClockReading;
import io.lograft.broker.queue.QueueDeliverySettings;
import io.lograft.broker.queue.QueueLeaseHolder;
import io.lograft.broker.queue.QueueOffsetRange;
import io.lograft.broker.queue.QueueSettleResult;
import io.lograft.broker.queue.QueueSettlement;
import io.lograft.broker.queue.QueueWorkerKind;
import io.lograft.model.Backoff;
import io.lograft.model.ErrorCode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * Applies the settlements (acknowledge, retry, reject or release) and lease renewals that a queue's workers send for
 * one partition. It also takes records back when a worker's lease on them expires, or the worker leaves.
 *
 * <p>A lost worker says nothing about its record, because another record may have killed it. So without a dead-letter
 * topic, from which it could be redriven, a record outlasts its last attempt: it is <i>spared</i>, and pauses.
 */
final class QueueSettlementHandler {
    private static final int REASON_CHARS_MAX = 200;

    /** A century, which keeps a due time from overflowing. */
    private static final long PAUSE_MS_MAX = 100 * 365 * 86_400_000L;

    /** The pauses of a spared record, which keep one that kills its workers from doing so all the time. */
    private static final Backoff SPARED_PAUSES = new Backoff(30_000, 3_600_000);

    private final QueuePartitionLogView log;
    private final QueueRecordStateTracker unfinished;
    private final QueueLeaseTracker leases;
    private final PendingDeadLetterTracker deadLetters;
    private final Supplier<QueueDeliverySettings> policy;

    /** The spared records by offset, and some that have been finished since. */
    private final NavigableSet<OpenQueueRecord> spared = new TreeSet<>(OpenQueueRecord.BY_OFFSET);

    QueueSettlementHandler(
            QueuePartitionLogView log,
            QueueRecordStateTracker unfinished,
            QueueLeaseTracker leases,
            PendingDeadLetterTracker deadLetters,
            Supplier<QueueDeliverySettings> policy) {
        this.log = log;
        this.unfinished = unfinished;
        this.leases = leases;
        this.deadLetters = deadLetters;
        this.policy = policy;
    }

    QueueSettleResult settle(QueueLeaseHolder holder, List<QueueSettlement> settlements, QueueClockReading time) {
        List<QueueOffsetRange> ranges = settlements.stream()
                .map(settlement -> new QueueOffsetRange(settlement.first(), settlement.last()))
                .toList();
        Optional<QueueSettleResult> malformed = checkRanges(ranges);
        if (malformed.isPresent()) {
            return malformed.get();
        }
        if (!policy.get().allowsRenewal()
                && settlements.stream().anyMatch(one -> one.kind() == QueueSettlement.Kind.RENEW)) {
            return QueueSettleResult.refused(
                    ErrorCode.INVALID_REQUEST, "the queue has share.renew.acknowledge.enable=false");
        }
        List<QueueOffsetRange> lost = new ArrayList<>();
        ranges.forEach(range -> visit(range, record -> isHeld(record, holder), lost));
        if (!lost.isEmpty() && holder.kind() == QueueWorkerKind.KAFKA) {
            return QueueSettleResult.refused(
                    ErrorCode.LEASE_LOST,
                    "the member does not hold offset " + lost.getFirst().first()
                            + ": its lease has ended, or the record is settled already");
        }
        Map<QueueLeaseTracker.Lease, QueueLeaseTracker.Lease> renewals = new HashMap<>();
        UnaryOperator<QueueLeaseTracker.Lease> renewed = lease -> renewals.computeIfAbsent(
                lease, earlier -> leases.renewal(earlier, holder, policy.get().leaseMs(), time));
        for (QueueSettlement settlement : settlements) {
            for (OpenQueueRecord record = unfinished.records().from(settlement.first());
                    record != null && record.offset <= settlement.last();
                    record = unfinished.records().from(record.offset + 1)) {
                if (isHeld(record, holder)) {
                    apply(settlement, record, renewed, time.wallMs());
                }
            }
        }
        return new QueueSettleResult(ErrorCode.NONE, "", lost);
    }

    static Optional<QueueSettleResult> checkRanges(List<QueueOffsetRange> ranges) {
        long before = -1;
        for (QueueOffsetRange range : ranges) {
            if (range.first() <= before || range.last() < range.first() || range.last() == Long.MAX_VALUE) {
                return Optional.of(QueueSettleResult.refused(
                        ErrorCode.INVALID_REQUEST,
                        "the offsets " + range.first() + " to " + range.last()
                                + " are no range, or do not follow the range before them"));
            }
            before = range.last();
        }
        return Optional.empty();
    }

    /**
     * Tests each open record in the range. Adds the offsets that fail the test, or have no open record, to
     * {@code failed}.
     */
    void visit(QueueOffsetRange range, Predicate<OpenQueueRecord> test, List<QueueOffsetRange> failed) {
        long unseen = range.first();
        for (OpenQueueRecord record = unfinished.records().from(range.first());
                record != null && record.offset <= range.last();
                record = unfinished.records().from(record.offset + 1)) {
            if (test.test(record)) {
                if (unseen < record.offset) {
                    QueueOffsetRange.append(failed, unseen, record.offset - 1);
                }
                unseen = record.offset + 1;
            }
        }
        if (unseen <= range.last()) {
            QueueOffsetRange.append(failed, unseen, range.last());
        }
    }

    static boolean isHeld(OpenQueueRecord record, QueueLeaseHolder holder) {
        return record.lease != null && record.lease.holder.member().equals(holder.member());
    }

    private void apply(
            QueueSettlement settlement,
            OpenQueueRecord record,
            UnaryOperator<QueueLeaseTracker.Lease> renewed,
            long wallMs) {
        switch (settlement.kind()) {
            case ACCEPT -> {
                leases.drop(record);
                unfinished.finish(record);
            }
            case RETRY -> {
                record.wasAbandoned = false;
                fail(record, settlement.pauseMs(), settlement.reason(), wallMs);
            }
            case REJECT -> {
                noteFailure(record, settlement.reason().isEmpty() ? "a worker rejected it" : settlement.reason());
                deadLetters.deadLetter(record);
            }
            case RENEW -> leases.add(renewed.apply(record.lease), record);
            case UNTRIED -> giveBack(record);
        }
    }

    /** Takes records from their workers. Of each key only the first can have been begun, so only its attempt counts. */
    void takeBack(List<OpenQueueRecord> records, String reason, long wallMs) {
        Set<QueueKeyBacklog> failedKeys = new HashSet<>();
        for (OpenQueueRecord record : records) {
            boolean mayHaveBegun = record.lane == null || failedKeys.add(record.lane);
            record.wasAbandoned |= mayHaveBegun;
            if (!mayHaveBegun || isLastAttemptOnSharedWorker(record)) {
                giveBack(record);
            } else if (isSparedAt(record.attempts + 1)) {
                spare(record, reason, wallMs);
            } else {
                fail(record, QueueSettlement.BY_POLICY, reason, wallMs);
            }
        }
    }

    private boolean isSparedAt(int failedAttempts) {
        return policy.get().deadLetterTopic().isEmpty()
                && failedAttempts >= policy.get().retries().attemptsMax();
    }

    private void spare(OpenQueueRecord record, String reason, long wallMs) {
        noteFailure(record, reason);
        long pauseMs = SPARED_PAUSES.delayMs(
                record.attempts + 1 - policy.get().retries().attemptsMax());
        // Records that were lost together must not come back together, also if they have different leaders.
        long spreadMs = new SplittableRandom(wallMs ^ (record.offset << 20)).nextLong(pauseMs / 2);
        record.dueMs = wallMs + pauseMs + spreadMs;
        unfinished.noteChanged(record);
        spared.remove(record); // A finished record may have had the same offset.
        spared.add(record);
        giveBack(record);
    }

    /** Finds the spared records in the state that was loaded. */
    void noteLoaded() {
        unfinished.records().forEach(record -> {
            if (record.sequence == 0 && isSparedAt(record.attempts)) {
                spared.add(record);
            }
        });
    }

    /** Returns the first of the records that have outlasted their last attempt, and are still to be delivered. */
    Optional<OpenQueueRecord> firstSpared() {
        while (!spared.isEmpty()
                && (spared.first().state() == OpenQueueRecord.State.DONE || spared.first().sequence != 0)) {
            spared.removeFirst();
        }
        return spared.stream().findFirst();
    }

    /**
     * Returns true for a last attempt on a worker that also ran other records. One of those may have crashed the
     * worker, so the attempt is repeated alone, unless the queue allows only one.
     */
    private boolean isLastAttemptOnSharedWorker(OpenQueueRecord record) {
        return record.wasWorkerShared
                && record.attempts >= Math.max(1, policy.get().retries().attemptsMax() - 1);
    }

    private void fail(OpenQueueRecord record, long requestedBackoffMs, String reason, long wallMs) {
        noteFailure(record, reason);
        QueueDeliverySettings.Retries retries = policy.get().retries();
        if (record.attempts >= retries.attemptsMax()) {
            record.reason = record.reason.isEmpty() ? "its last attempt failed" : record.reason;
            deadLetters.deadLetter(record);
            return;
        }
        long pauseMs = requestedBackoffMs < 0
                ? retries.backoffAfterMs(record.attempts)
                : Math.min(requestedBackoffMs, PAUSE_MS_MAX);
        record.dueMs = pauseMs == 0 ? 0 : wallMs + pauseMs;
        unfinished.noteChanged(record);
        giveBack(record);
    }

    private void noteFailure(OpenQueueRecord record, String reason) {
        record.groupSize = (short) Math.min(record.lease.size(), Short.MAX_VALUE);
        leases.drop(record);
        record.attempts = (short) Math.min(record.attempts + 1, Short.MAX_VALUE);
        record.dueMs = 0;
        record.reason = reason.length() <= REASON_CHARS_MAX ? reason : reason.substring(0, REASON_CHARS_MAX);
    }

    private void giveBack(OpenQueueRecord record) {
        leases.drop(record);
        if (record.offset < log.startOffset()) {
            unfinished.expire(record);
            return;
        }
        // A delayed record that comes back untried has had its turn, and must keep its place in its key.
        record.dueMs = record.attempts == 0 ? 0 : record.dueMs;
        unfinished.giveBack(record);
    }
}
