package io.lograft.broker.transaction;

import io.lograft.broker.participant.TransactionDecision;
import io.lograft.broker.participant.TransactionParticipant;
import io.lograft.broker.participant.TransactionReply;
import io.lograft.broker.participant.TransactionReply.Refused;
import io.lograft.broker.participant.TransactionRequest;
import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The transaction coordinator's pure state machine for all transactional ids of one partition of
 * {@code __transaction_state}.
 *
 * <p>The caller {@linkplain #replay replays} every record of the partition, calls {@link #loaded} once, and then passes
 * in requests. A request changes the in-memory state at once. The caller responds and sends markers only after the
 * change is committed to the partition, and discards this instance if the commit fails.
 *
 * <p>A transactional id goes through these states:
 *
 * <pre>
 *   idle ──add──▶ open ──commit, abort, timeout, Init──▶ idle, with markers pending ──all written──▶ idle
 * </pre>
 *
 * <p>The next transaction may begin while markers are pending. Owned by: the coordinator's event loop for that
 * partition.
 *
 * <p>An index orders the deadlines, so a tick visits only the ids that are due.
 */
public final class TransactionShard {
    /** After loading, an open transaction has at least this long: its producer could not end it meanwhile. */
    static final long GRACE_MS = 10_000;

    /** An id that could not expire when it was due is looked at again after this time. */
    private static final long EXPIRY_RETRY_MS = 5_000;

    /** Requests get their turn between two ticks, however many ids expire at once. */
    private static final int DUE_IN_A_TICK_MAX = 1_000;

    /** Requests get their turn between two slices of a listing. */
    private static final int IDS_IN_A_SLICE = 200;

    private final TransactionSettings settings;
    private final long idBytesMax;
    private final TopicIncarnationLookup topics;
    private final TransactionalIdIndex ids = new TransactionalIdIndex();

    /** The time of one call. */
    public record Clocks(long nowMs, long wallMs, boolean isWallSound) {}

    /** New ids are refused while the known ones take {@code idBytesMax} of memory. Loading takes all ids. */
    public TransactionShard(TransactionSettings settings, long idBytesMax, TopicIncarnationLookup topics) {
        this.topics = topics;
        this.idBytesMax = idBytesMax;
        this.settings = settings;
    }

    /** Applies a record that was loaded from the partition. */
    public void replay(TransactionStateRecord record) {
        record.image()
                .ifPresentOrElse(
                        image -> ids.put(record.transactionalId(), image), () -> ids.remove(record.transactionalId()));
    }

    /** Resends the pending markers and starts the deadlines, after all records have been replayed. */
    public void loaded(Clocks now, List<TransactionEffect> effects) {
        TransactionCallContext turn = new TransactionCallContext(ids, settings, topics, now, effects);
        for (TransactionalIdState id : ids.all()) {
            TransactionalIdImage image = id.stored();
            image.ended().forEach(ended -> id.sendMarkers(ended, effects));
            long leftMs = image.open()
                    .map(open -> Math.max(GRACE_MS, left(image.timeoutMs(), open.startedAtMs(), now)))
                    .orElseGet(() -> left(settings.idExpirationMs(), image.updatedAtMs(), now));
            id.setDeadline(turn.after(leftMs));
            ids.reschedule(id);
        }
    }

    /** Returns the remainder of a duration, or all of it if the wall clock is unreliable. */
    private static long left(long spanMs, long sinceMs, Clocks now) {
        return now.isWallSound() ? spanMs - Math.clamp(now.wallMs() - sinceMs, 0, spanMs) : spanMs;
    }

    /** Handles a request, and adds the resulting actions to {@code effects}. */
    public void handle(long requestId, TransactionRequest request, Clocks now, List<TransactionEffect> effects) {
        TransactionCallContext turn = new TransactionCallContext(ids, settings, topics, now, effects);
        switch (request) {
            case TransactionRequest.Resolve resolve ->
                TransactionParticipantHandler.resolve(
                        requestId, resolve, ids.ofProducer(resolve.producer().producerId()), turn);
            case TransactionRequest.Init init ->
                TransactionRequest.checkId(init.transactionalId())
                        .or(() -> checkTimeout(init.timeoutMs()))
                        .or(() -> checkRoom(init.transactionalId()))
                        .ifPresentOrElse(
                                refused -> turn.reply(requestId, refused),
                                () -> InitProducerAndEndTxnHandler.init(
                                        requestId, init, ids.named(init.transactionalId()), turn));
            case TransactionRequest.Add add ->
                withId(requestId, add, turn, id -> TransactionParticipantHandler.add(requestId, add, id, turn));
            case TransactionRequest.Admit admit ->
                withId(requestId, admit, turn, id -> TransactionParticipantHandler.admit(requestId, admit, id, turn));
            case TransactionRequest.End end ->
                withId(requestId, end, turn, id -> InitProducerAndEndTxnHandler.end(requestId, end, id, turn));
            case TransactionRequest.Describe describe ->
                withId(requestId, describe, turn, id -> turn.reply(requestId, described(id)));
            case TransactionRequest.Abort abort -> withId(requestId, abort, turn, id -> abort(requestId, id, turn));
        }
    }

    private Optional<Refused> checkTimeout(int timeoutMs) {
        return timeoutMs > 0 && timeoutMs <= settings.timeoutMsMax()
                ? Optional.empty()
                : Optional.of(new Refused(
                        ErrorCode.INVALID_TRANSACTION_TIMEOUT,
                        "the transaction timeout is " + timeoutMs + " ms; the broker allows 1 to "
                                + settings.timeoutMsMax() + " ms (transaction.max.timeout.ms)"));
    }

    /** Returns about how much memory the ids take. */
    public long sizeBytes() {
        return ids.sizeBytes();
    }

    /** Returns whether this request would add a transactional id. */
    public boolean addsId(TransactionRequest request) {
        return request instanceof TransactionRequest.Init init
                && TransactionRequest.checkId(init.transactionalId()).isEmpty()
                && ids.named(init.transactionalId()).isEmpty();
    }

    private Optional<Refused> checkRoom(String transactionalId) {
        return ids.sizeBytes() < idBytesMax || ids.named(transactionalId).isPresent()
                ? Optional.empty()
                : Optional.of(new Refused(new Failure(
                                ErrorCode.INVALID_REQUEST,
                                "the coordinator has no memory for another transactional id, as it has "
                                        + ids.all().size()
                                        + "; lower transactional.id.expiration.ms, or give the brokers a larger heap")
                        .withLimit("transactional-ids")));
    }

    private void withId(
            long requestId,
            TransactionRequest.ById request,
            TransactionCallContext turn,
            Consumer<TransactionalIdState> work) {
        ids.named(request.transactionalId())
                .ifPresentOrElse(
                        work,
                        () -> turn.replyConfirmed(
                                requestId,
                                new Refused(
                                        ErrorCode.UNKNOWN_TRANSACTIONAL_ID,
                                        "transactional id '" + request.transactionalId()
                                                + "' is not known: it was never initialized, or it has expired")));
    }

    private static TransactionReply described(TransactionalIdState id) {
        return new TransactionReply.Described(id.image().overview(id.name));
    }

    private static void abort(long requestId, TransactionalIdState id, TransactionCallContext turn) {
        if (id.stored().open().isEmpty()) {
            turn.replyConfirmed(
                    requestId,
                    new Refused(ErrorCode.INVALID_TRANSACTION_STATE, "'" + id.name + "' has no open transaction"));
            return;
        }
        TransactionReply aborted = described(id);
        turn.forceAbort(id, TransactionEndReason.OPERATOR);
        turn.replyAfterMarkers(requestId, aborted, id, id.pendingParticipants());
    }

    /** A participant has committed a marker, or is gone for good. Reports that come twice or late do no harm. */
    public void markerWritten(
            TransactionParticipant participant,
            TransactionDecision decision,
            Clocks now,
            List<TransactionEffect> effects) {
        ids.ofProducer(decision.producer().producerId()).ifPresent(id -> {
            id.markerWritten(participant, decision, now.nowMs(), effects);
            ids.reschedule(id);
        });
    }

    /** When {@link #tick} is due; Long.MAX_VALUE for never. */
    public long nextDeadlineMs() {
        return ids.nextDueMs();
    }

    /** Aborts timed-out transactions, fails responses that were held too long, and expires ids. */
    public void tick(Clocks now, List<TransactionEffect> effects) {
        TransactionCallContext turn = new TransactionCallContext(ids, settings, topics, now, effects);
        for (int i = 0; i < DUE_IN_A_TICK_MAX && ids.nextDueMs() <= now.nowMs(); i++) {
            TransactionalIdState id = ids.earliestDue();
            id.refuseOverdue(now.nowMs(), effects);
            if (id.isPastDeadline(now.nowMs())) {
                if (id.stored().open().isPresent()) {
                    turn.forceAbort(id, TransactionEndReason.TIMEOUT);
                } else if (now.isWallSound() && id.pendingParticipants().isEmpty()) {
                    ids.remove(id.name);
                    effects.add(new TransactionEffect.Append(new TransactionStateRecord(id.name, Optional.empty())));
                    continue;
                } else {
                    id.setDeadline(turn.after(EXPIRY_RETRY_MS));
                }
            }
            if (id.isProgressWriteDue(now.nowMs())) {
                turn.append(id.name, id.image());
            }
            ids.reschedule(id);
        }
    }

    /**
     * Returns one page of a listing, by filtering the next few transactional ids that follow {@code after}. Pass an
     * empty string for the first page.
     */
    public TransactionListFilter.Slice list(TransactionListFilter search, String after) {
        List<TransactionalIdState> next = ids.candidates(search, after, IDS_IN_A_SLICE);
        return new TransactionListFilter.Slice(
                next.stream()
                        .map(id -> id.image().overview(id.name))
                        .filter(search::matches)
                        .toList(),
                next.size() < IDS_IN_A_SLICE ? Optional.empty() : Optional.of(next.getLast().name));
    }
}
