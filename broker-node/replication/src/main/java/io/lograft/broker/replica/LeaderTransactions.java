package io.lograft.broker.replica;

import io.lograft.broker.log.state.PartitionProducerStatus;
import io.lograft.broker.log.state.SequenceCheckResult;
import io.lograft.broker.participant.TransactionDecision;
import io.lograft.broker.participant.TransactionReply;
import io.lograft.broker.participant.TransactionalBatchInfo;
import io.lograft.broker.participant.TransactionalProducerIdAndEpoch;
import io.lograft.broker.replica.ReplicaEvent.Produced;
import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import io.lograft.record.BatchHeader;
import io.lograft.record.TransactionMarker.Outcome;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Handles transactional batches and commit or abort markers on a partition leader, for one leader epoch. The
 * coordinator numbers each producer's transactions, and each marker carries its transaction's number. Three rules keep
 * transactions atomic:
 *
 * <ul>
 *   <li>A batch is appended only once the coordinator has confirmed a transaction with a higher number than the
 *       producer's last marker (an admission). Until then the batch is parked: it waits, as do the batches behind it.
 *   <li>A marker is appended only if its number is higher than that of the producer's last marker. Other markers are
 *       duplicates.
 *   <li>The leader queries the coordinator about a transaction that stays open, and ends the transaction if the
 *       coordinator does not have it.
 * </ul>
 *
 * <p>Each event of the replica's state machine appends at most one batch, because the log shows an append only after
 * the event. So each parked batch is appended by its own {@link ReplicaEvent.ParkedDue}. Owned by: partition loop. See
 * {@code docs/internals/transactions.md}.
 */
final class LeaderTransactions {
    /** The backoff before a request to the coordinator is retried. */
    static final long RETRY_MS = 50;

    /** The coordinator is queried about a transaction after one to two of these periods, and then once per period. */
    static final long REVIEW_MS = 5_000;

    private static final long NEVER = Long.MAX_VALUE;

    /** The coordinator has this partition in the transaction of that number. */
    private record Admission(String transactionalId, short epoch, int number) {}

    private final ReadOnlyReplicaLog log;
    private final LeaderProduceHandler writes;
    private final int leaderEpoch;
    private final ParkedTransactionalBatches parked;
    /**
     * The admissions by producer id. They are not in the log, so a new leader requests them again, even for open
     * transactions.
     */
    private final Map<Long, Admission> admissions = new HashMap<>();
    /** The coordinator request that each producer's parked batches wait for. */
    private final Map<Long, ReplicaEffect.CoordinatorRequest> awaited = new HashMap<>();

    private long lastRequestId;
    /** When parked batches are next retried or expired. */
    private long retryMs = NEVER;

    private long reviewMs = NEVER;
    /** The log end at the last review. */
    private long reviewedBelow;

    LeaderTransactions(
            ReadOnlyReplicaLog log,
            LeaderProduceHandler writes,
            ReplicaSettings settings,
            int leaderEpoch,
            long nowMs) {
        this.log = log;
        this.writes = writes;
        this.leaderEpoch = leaderEpoch;
        this.parked = new ParkedTransactionalBatches(settings.pendingRequestsMax());
        if (!log.openTransactions().isEmpty()) {
            reviewLater(nowMs);
        }
    }

    void produced(Produced event, long nowMs, List<ReplicaEffect> effects) {
        switch (event.options().transaction()) {
            case TransactionalBatchInfo.Records records -> records(event, nowMs, effects);
            case TransactionalBatchInfo.Marker marker -> marker(event, marker.decision(), nowMs, effects);
            case TransactionalBatchInfo.OrphanEnd end -> orphanEnd(event, end, nowMs, effects);
        }
    }

    // ---- records

    private void records(Produced event, long nowMs, List<ReplicaEffect> effects) {
        long producerId = event.header().producerId();
        boolean isFirst = !parked.has(producerId);
        if (isFirst && requestFor(event).isEmpty()) {
            write(event, nowMs, effects);
        } else if (!parked.add(event)) {
            writes.refuse(
                    event.requestId(),
                    ErrorCode.BUSY,
                    "too many batches wait for their transactions' coordinators",
                    effects);
        } else {
            retryMs = Math.min(retryMs, event.deadlineMs());
            advance(producerId, nowMs, effects);
        }
    }

    /** Writes a producer's first parked batch, or sends the coordinator request that it needs first. */
    void advance(long producerId, long nowMs, List<ReplicaEffect> effects) {
        if (!parked.has(producerId) || awaited.containsKey(producerId)) {
            return;
        }
        Produced first = parked.first(producerId);
        Optional<ReplicaEffect.CoordinatorRequest> request = requestFor(first);
        if (request.isPresent()) {
            awaited.put(producerId, request.get());
            effects.add(request.get());
            return;
        }
        parked.removeFirst(producerId);
        resume(producerId, effects);
        write(first, nowMs, effects);
    }

    /**
     * Schedules the producer's next parked batch. Must be called before an append, because a failed append drops the
     * effects after it. The event is delivered after both.
     */
    private void resume(long producerId, List<ReplicaEffect> effects) {
        if (parked.has(producerId)) {
            effects.add(new ReplicaEffect.ResumeParked(producerId));
        }
    }

    /** Returns the coordinator request that a batch must wait for, or empty if it can be appended or refused now. */
    private Optional<ReplicaEffect.CoordinatorRequest> requestFor(Produced event) {
        BatchHeader header = event.header();
        TransactionalBatchInfo.Records records =
                (TransactionalBatchInfo.Records) event.options().transaction();
        PartitionProducerStatus status = log.producer(header.producerId());
        Admission admission = admissions.get(header.producerId());
        boolean isAdmitted = admission != null
                && admission.epoch() == header.producerEpoch()
                && admission.number() > status.markerNumber()
                && admission.transactionalId().equals(records.transactionalId());
        // An admission comes only after all earlier markers, so an older transaction that is still open has lost its
        // own.
        boolean meetsOrphan = status.isOpen() && status.epoch() != header.producerEpoch();
        if ((isAdmitted && !meetsOrphan) || !(writes.checkSequence(event) instanceof SequenceCheckResult.New)) {
            return Optional.empty();
        }
        return Optional.of(
                isAdmitted
                        ? outcomeRequest(status)
                        : new ReplicaEffect.RequestAdmission(
                                leaderEpoch,
                                ++lastRequestId,
                                new TransactionalProducerIdAndEpoch(header.producerId(), header.producerEpoch()),
                                records,
                                status.markerNumber()));
    }

    private ReplicaEffect.RequestOutcome outcomeRequest(PartitionProducerStatus open) {
        return new ReplicaEffect.RequestOutcome(
                leaderEpoch,
                ++lastRequestId,
                new TransactionalProducerIdAndEpoch(open.producerId(), open.epoch()),
                open.markerNumber(),
                open.openOffset());
    }

    private void write(Produced event, long nowMs, List<ReplicaEffect> effects) {
        if (reviewMs == NEVER) {
            reviewLater(nowMs);
        }
        writes.produced(event, nowMs, effects);
    }

    void coordinatorReplied(ReplicaEvent.CoordinatorReplied event, long nowMs, List<ReplicaEffect> effects) {
        long producerId = event.request().producer().producerId();
        boolean isAwaited = awaited.remove(producerId, event.request());
        if (event.request() instanceof ReplicaEffect.RequestOutcome request
                && event.reply() instanceof TransactionReply.Orphaned orphaned) {
            effects.add(new ReplicaEffect.EndOrphan(
                    new TransactionalBatchInfo.OrphanEnd(orphaned.decision(), request.openOffset())));
        }
        if (!isAwaited) {
            return;
        }
        if (event.request() instanceof ReplicaEffect.RequestAdmission request
                && applyAdmissionReply(request, event.reply(), effects)) {
            advance(producerId, nowMs, effects);
        } else {
            retryMs = Math.min(retryMs, nowMs + RETRY_MS);
        }
    }

    /** Applies the coordinator's reply. Returns false if the request must be retried. */
    private boolean applyAdmissionReply(
            ReplicaEffect.RequestAdmission request, TransactionReply reply, List<ReplicaEffect> effects) {
        TransactionalProducerIdAndEpoch producer = request.producer();
        String transactionalId = request.records().transactionalId();
        if (reply instanceof TransactionReply.Admitted(int number)
                && number > log.producer(producer.producerId()).markerNumber()) {
            admissions.put(producer.producerId(), new Admission(transactionalId, producer.epoch(), number));
            return true;
        }
        if (reply instanceof TransactionReply.Refused(Failure failure)
                && !failure.code().isRetriable()) {
            refuseParked(
                    producer.producerId(),
                    batch -> batch.header().producerEpoch() == producer.epoch()
                            && batch.options().transaction().equals(request.records()),
                    failure.code(),
                    failure.message(),
                    effects);
            return true;
        }
        // This includes an admission to a transaction that has ended here, which came from a deposed coordinator.
        return false;
    }

    private void refuseParked(
            long producerId, Predicate<Produced> matches, ErrorCode code, String message, List<ReplicaEffect> effects) {
        List<Produced> refused = parked.remove(producerId, matches);
        refused.forEach(batch -> writes.refuse(batch.requestId(), code, message, effects));
        if (!refused.isEmpty()) {
            // The pending reply must not be applied to a later batch.
            awaited.remove(producerId);
        }
    }

    // ---- markers

    private void marker(Produced event, TransactionDecision decision, long nowMs, List<ReplicaEffect> effects) {
        TransactionalProducerIdAndEpoch producer = decision.producer();
        PartitionProducerStatus status = log.producer(producer.producerId());
        if (decision.number() <= status.markerNumber()) {
            writes.completeWhenLogCommitted(event, effects);
        } else if (status.isOpen() && status.epoch() != producer.epoch()) {
            // That transaction has lost its own marker, and must not get the outcome of this one.
            TransactionDecision abort = new TransactionDecision(
                    new TransactionalProducerIdAndEpoch(producer.producerId(), status.epoch()),
                    status.epoch(),
                    Math.max(status.markerNumber(), 0),
                    Outcome.ABORT);
            effects.add(new ReplicaEffect.EndOrphan(new TransactionalBatchInfo.OrphanEnd(abort, status.openOffset())));
            writes.refuse(event.requestId(), ErrorCode.BUSY, "an older transaction is being aborted first", effects);
        } else {
            // In the classic flow the next transaction has the same epoch, and its admission could let these in.
            refuseParked(
                    producer.producerId(),
                    batch -> batch.header().producerEpoch() <= producer.epoch(),
                    decision.markerEpoch() > producer.epoch()
                            ? ErrorCode.PRODUCER_FENCED
                            : ErrorCode.INVALID_TRANSACTION_STATE,
                    "the transaction of " + producer + " has ended",
                    effects);
            appendMarker(event, decision, nowMs, effects);
        }
    }

    private void orphanEnd(
            Produced event, TransactionalBatchInfo.OrphanEnd end, long nowMs, List<ReplicaEffect> effects) {
        if (log.producer(end.decision().producer().producerId()).openOffset() == end.openOffset()) {
            appendMarker(event, end.decision(), nowMs, effects);
        } else {
            writes.refuse(
                    event.requestId(),
                    ErrorCode.INVALID_TRANSACTION_STATE,
                    "the transaction at offset " + end.openOffset() + " has ended meanwhile",
                    effects);
        }
    }

    private void appendMarker(Produced event, TransactionDecision decision, long nowMs, List<ReplicaEffect> effects) {
        long producerId = decision.producer().producerId();
        admissions.computeIfPresent(
                producerId, (id, admission) -> admission.number() <= decision.number() ? null : admission);
        resume(producerId, effects);
        writes.produced(event, nowMs, effects);
    }

    // ---- time

    void turnEnded(long nowMs, List<ReplicaEffect> effects) {
        if (nowMs >= retryMs) {
            retryMs = NEVER;
            for (long producerId : parked.producerIds()) {
                retry(producerId, nowMs, effects);
            }
        }
        if (nowMs >= reviewMs) {
            review(nowMs, effects);
        }
    }

    private void retry(long producerId, long nowMs, List<ReplicaEffect> effects) {
        if (parked.first(producerId).deadlineMs() <= nowMs) {
            refuseParked(
                    producerId,
                    batch -> true,
                    ErrorCode.COORDINATOR_NOT_AVAILABLE,
                    "the transaction's coordinator did not admit the batch in time; nothing was appended",
                    effects);
            return;
        }
        retryMs = Math.min(retryMs, nowMs + RETRY_MS);
        if (!awaited.containsKey(producerId)) {
            // The end of a turn must not append: what it pushes and flushes is settled already.
            Optional<ReplicaEffect.CoordinatorRequest> request = requestFor(parked.first(producerId));
            request.ifPresent(next -> awaited.put(producerId, next));
            effects.add(request.isPresent() ? request.get() : new ReplicaEffect.ResumeParked(producerId));
        }
    }

    private void review(long nowMs, List<ReplicaEffect> effects) {
        List<PartitionProducerStatus> open = log.openTransactions();
        for (PartitionProducerStatus status : open) {
            if (status.openOffset() < reviewedBelow) {
                effects.add(outcomeRequest(status));
            }
        }
        reviewMs = NEVER;
        if (!open.isEmpty()) {
            reviewLater(nowMs);
        }
    }

    private void reviewLater(long nowMs) {
        reviewMs = nowMs + REVIEW_MS;
        reviewedBelow = log.logEndOffset();
    }

    long nextDeadlineMs() {
        return Math.min(retryMs, reviewMs);
    }

    /**
     * Refuses all parked batches when the leadership ends. None was appended, so they can be retried on the next
     * leader.
     */
    void depose(List<ReplicaEffect> effects) {
        for (long producerId : parked.producerIds()) {
            refuseParked(
                    producerId,
                    batch -> true,
                    ErrorCode.NOT_LEADER,
                    "leader epoch " + leaderEpoch + " has ended",
                    effects);
        }
    }
}
