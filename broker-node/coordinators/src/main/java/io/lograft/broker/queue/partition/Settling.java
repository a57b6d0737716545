package io.lograft.broker.queue.partition;

import io.lograft.broker.queue.LeaseHolder;
import io.lograft.broker.queue.OffsetSpan;
import io.lograft.broker.queue.QueuePolicy;
import io.lograft.broker.queue.QueueTime;
import io.lograft.broker.queue.Settled;
import io.lograft.broker.queue.Settlement;
import io.lograft.broker.queue.WorkerKind;
import io.lograft.model.ErrorCode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * Applies workers' settlements to a queue partition, and takes records back when a lease expires or a worker leaves.
 */
final class Settling {
    private static final int REASON_CHARS_MAX = 200;

    /** A century, which keeps a due time from overflowing. */
    private static final long PAUSE_MS_MAX = 100 * 365 * 86_400_000L;

    private final QueueLog log;
    private final Unfinished unfinished;
    private final Leases leases;
    private final DeadLetters deadLetters;
    private final Supplier<QueuePolicy> policy;

    Settling(
            QueueLog log, Unfinished unfinished, Leases leases, DeadLetters deadLetters, Supplier<QueuePolicy> policy) {
        this.log = log;
        this.unfinished = unfinished;
        this.leases = leases;
        this.deadLetters = deadLetters;
        this.policy = policy;
    }

    Settled settle(LeaseHolder holder, List<Settlement> settlements, QueueTime time) {
        List<OffsetSpan> spans = settlements.stream()
                .map(settlement -> new OffsetSpan(settlement.first(), settlement.last()))
                .toList();
        Optional<Settled> malformed = checkSpans(spans);
        if (malformed.isPresent()) {
            return malformed.get();
        }
        if (!policy.get().allowsRenewal()
                && settlements.stream().anyMatch(one -> one.kind() == Settlement.Kind.RENEW)) {
            return Settled.refused(ErrorCode.INVALID_REQUEST, "the queue has share.renew.acknowledge.enable=false");
        }
        List<OffsetSpan> lost = new ArrayList<>();
        spans.forEach(span -> visit(span, record -> isHeld(record, holder), lost));
        if (!lost.isEmpty() && holder.kind() == WorkerKind.KAFKA) {
            return Settled.refused(
                    ErrorCode.LEASE_LOST,
                    "the member does not hold offset " + lost.getFirst().first()
                            + ": its lease has ended, or the record is settled already");
        }
        Map<Leases.Lease, Leases.Lease> renewals = new HashMap<>();
        UnaryOperator<Leases.Lease> renewed = lease -> renewals.computeIfAbsent(
                lease, earlier -> leases.renewal(earlier, holder, policy.get().leaseMs(), time));
        for (Settlement settlement : settlements) {
            for (OpenRecord record = unfinished.records().from(settlement.first());
                    record != null && record.offset <= settlement.last();
                    record = unfinished.records().from(record.offset + 1)) {
                if (isHeld(record, holder)) {
                    apply(settlement, record, renewed, time.wallMs());
                }
            }
        }
        return new Settled(ErrorCode.NONE, "", lost);
    }

    static Optional<Settled> checkSpans(List<OffsetSpan> spans) {
        long before = -1;
        for (OffsetSpan span : spans) {
            if (span.first() <= before || span.last() < span.first() || span.last() == Long.MAX_VALUE) {
                return Optional.of(Settled.refused(
                        ErrorCode.INVALID_REQUEST,
                        "the offsets " + span.first() + " to " + span.last()
                                + " are no range, or do not follow the range before them"));
            }
            before = span.last();
        }
        return Optional.empty();
    }

    /**
     * Tests each open record in the range. Adds the offsets that fail the test, or have no open record, to
     * {@code failed}.
     */
    void visit(OffsetSpan span, Predicate<OpenRecord> test, List<OffsetSpan> failed) {
        long unseen = span.first();
        for (OpenRecord record = unfinished.records().from(span.first());
                record != null && record.offset <= span.last();
                record = unfinished.records().from(record.offset + 1)) {
            if (test.test(record)) {
                if (unseen < record.offset) {
                    OffsetSpan.append(failed, unseen, record.offset - 1);
                }
                unseen = record.offset + 1;
            }
        }
        if (unseen <= span.last()) {
            OffsetSpan.append(failed, unseen, span.last());
        }
    }

    static boolean isHeld(OpenRecord record, LeaseHolder holder) {
        return record.lease != null && record.lease.holder.member().equals(holder.member());
    }

    private void apply(Settlement settlement, OpenRecord record, UnaryOperator<Leases.Lease> renewed, long wallMs) {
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
                deadLetters.kill(record);
            }
            case RENEW -> leases.add(renewed.apply(record.lease), record);
            case UNTRIED -> giveBack(record);
        }
    }

    /** Takes records from their workers. Of each key only the first can have been begun, so only its attempt counts. */
    void takeBack(List<OpenRecord> records, String reason, long wallMs) {
        Set<KeyLane> failedKeys = new HashSet<>();
        for (OpenRecord record : records) {
            boolean mayHaveBegun = record.lane == null || failedKeys.add(record.lane);
            record.wasAbandoned |= mayHaveBegun;
            if (mayHaveBegun && !isLastAttemptInCompany(record)) {
                fail(record, Settlement.BY_POLICY, reason, wallMs);
            } else {
                giveBack(record);
            }
        }
    }

    /**
     * Returns true for a last attempt on a worker that also ran other records. One of those may have crashed the
     * worker, so the attempt is repeated alone, unless the queue allows only one.
     */
    private boolean isLastAttemptInCompany(OpenRecord record) {
        return record.hasCompany
                && record.attempts >= Math.max(1, policy.get().retries().attemptsMax() - 1);
    }

    private void fail(OpenRecord record, long askedPauseMs, String reason, long wallMs) {
        noteFailure(record, reason);
        QueuePolicy.Retries retries = policy.get().retries();
        if (record.attempts >= retries.attemptsMax()) {
            record.reason = record.reason.isEmpty() ? "its last attempt failed" : record.reason;
            deadLetters.kill(record);
            return;
        }
        long pauseMs = askedPauseMs < 0 ? retries.pauseMs(record.attempts) : Math.min(askedPauseMs, PAUSE_MS_MAX);
        record.dueMs = pauseMs == 0 ? 0 : wallMs + pauseMs;
        unfinished.noteChanged(record);
        giveBack(record);
    }

    private void noteFailure(OpenRecord record, String reason) {
        record.groupSize = (short) Math.min(record.lease.size(), Short.MAX_VALUE);
        leases.drop(record);
        record.attempts = (short) Math.min(record.attempts + 1, Short.MAX_VALUE);
        record.dueMs = 0;
        record.reason = reason.length() <= REASON_CHARS_MAX ? reason : reason.substring(0, REASON_CHARS_MAX);
    }

    private void giveBack(OpenRecord record) {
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
