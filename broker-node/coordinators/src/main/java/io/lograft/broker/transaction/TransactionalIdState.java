package io.lograft.broker.transaction;

import io.lograft.broker.participant.TransactionDecision;
import io.lograft.broker.participant.TransactionParticipant;
import io.lograft.broker.participant.TransactionReply;
import io.lograft.broker.participant.TransactionRequest;
import io.lograft.model.ErrorCode;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * The transaction coordinator's mutable state for one transactional id: the persisted state, the commit or abort
 * markers still to be written, and the responses that wait for those markers. Owned by: the event loop of its
 * {@code __transaction_state} partition.
 */
final class TransactionalIdState {
    /** How long a response waits for markers. Then the client gets the reason, and retries. */
    static final long HOLD_MS = 5_000;

    /**
     * The delay before persisting that markers were written, unless another record does so first. Persisting it at once
     * would make the next transaction's responses wait for one more log write.
     */
    static final long PROGRESS_WRITE_DELAY_MS = 1_000;

    private static final long NEVER = Long.MAX_VALUE;

    private record HeldReply(
            long requestId, TransactionReply reply, Set<TransactionParticipant> awaited, long untilMs) {}

    final String name;
    /** The key of this id in the shard's heap of deadlines. */
    long dueMs = NEVER;
    /** The newest connection that has added to the open transaction. */
    long connection = TransactionRequest.NO_CONNECTION;

    /** When the open transaction times out or, if none is open, when the id may expire. */
    private long deadlineMs = NEVER;

    private long progressWriteDueMs = NEVER;
    private TransactionalIdImage stored;
    /** Null while no marker is pending: most ids are idle, and there may be millions. */
    private PendingTransactionMarkers pendingMarkers;

    private List<HeldReply> held = List.of();

    TransactionalIdState(String name, TransactionalIdImage stored) {
        this.name = name;
        this.stored = stored;
    }

    /** The image in the log, which may list markers that have been written since. */
    TransactionalIdImage stored() {
        return stored;
    }

    /** Returns the image with only the markers that are still pending. */
    TransactionalIdImage image() {
        return progressWriteDueMs == NEVER
                ? stored
                : stored.retainingPendingMarkers(
                        (decision, participant) -> pendingMarkers != null && pendingMarkers.has(decision, participant));
    }

    void store(TransactionalIdImage image) {
        stored = image;
        progressWriteDueMs = NEVER;
    }

    void setDeadline(long atMs) {
        deadlineMs = atMs;
    }

    boolean isPastDeadline(long nowMs) {
        return deadlineMs <= nowMs;
    }

    boolean isProgressWriteDue(long nowMs) {
        return progressWriteDueMs <= nowMs;
    }

    long nextDueMs() {
        return Math.min(
                Math.min(deadlineMs, progressWriteDueMs),
                held.isEmpty() ? NEVER : held.getFirst().untilMs());
    }

    Set<TransactionParticipant> pendingParticipants() {
        return pendingMarkers == null ? Set.of() : pendingMarkers.participants();
    }

    /** Sends the markers of an ended transaction. */
    void sendMarkers(TransactionalIdImage.Ended ended, List<TransactionEffect> effects) {
        for (TransactionParticipant participant : ended.pendingMarkers()) {
            if (pendingMarkers == null) {
                pendingMarkers = new PendingTransactionMarkers();
            }
            if (pendingMarkers.add(participant, ended.decision())) {
                effects.add(new TransactionEffect.WriteMarker(participant, ended.decision()));
            }
        }
    }

    void markerWritten(
            TransactionParticipant participant,
            TransactionDecision decision,
            long nowMs,
            List<TransactionEffect> effects) {
        if (pendingMarkers == null || !pendingMarkers.written(participant, decision)) {
            return;
        }
        progressWriteDueMs = Math.min(progressWriteDueMs, nowMs + PROGRESS_WRITE_DELAY_MS);
        Optional<TransactionDecision> next = pendingMarkers.next(participant);
        if (next.isPresent()) {
            effects.add(new TransactionEffect.WriteMarker(participant, next.get()));
            return;
        }
        if (pendingMarkers.participants().isEmpty()) {
            pendingMarkers = null;
        }
        held.forEach(one -> one.awaited().remove(participant));
        release(one -> one.awaited().isEmpty(), HeldReply::reply, effects);
    }

    /** Replies once these participants have no pending marker. */
    void replyAfterMarkers(
            long requestId,
            TransactionReply reply,
            Collection<TransactionParticipant> participants,
            long nowMs,
            List<TransactionEffect> effects) {
        Set<TransactionParticipant> awaited = new LinkedHashSet<>(participants);
        awaited.retainAll(pendingParticipants());
        if (awaited.isEmpty()) {
            effects.add(new TransactionEffect.Reply(requestId, reply));
            return;
        }
        if (held.isEmpty()) {
            held = new ArrayList<>();
        }
        held.add(new HeldReply(requestId, reply, awaited, nowMs + HOLD_MS));
    }

    /** The open transaction has ended, so nothing more may be admitted to it. */
    void refuseHeldAdmissions(TransactionReply.Refused refusal, List<TransactionEffect> effects) {
        release(one -> one.reply() instanceof TransactionReply.Admitted, one -> refusal, effects);
    }

    void refuseOverdue(long nowMs, List<TransactionEffect> effects) {
        release(
                one -> one.untilMs() <= nowMs,
                one -> markerPendingError(one.awaited().iterator().next()),
                effects);
    }

    TransactionReply.Refused markerPendingError(TransactionParticipant participant) {
        return new TransactionReply.Refused(
                ErrorCode.BUSY,
                "an earlier transaction of '" + name + "' is still ending: " + participant
                        + " has not stored its marker yet");
    }

    private void release(
            Predicate<HeldReply> isDue, Function<HeldReply, TransactionReply> reply, List<TransactionEffect> effects) {
        for (Iterator<HeldReply> all = held.iterator(); all.hasNext(); ) {
            HeldReply one = all.next();
            if (isDue.test(one)) {
                all.remove();
                effects.add(new TransactionEffect.Reply(one.requestId(), reply.apply(one)));
            }
        }
        if (held.isEmpty()) {
            held = List.of();
        }
    }
}
