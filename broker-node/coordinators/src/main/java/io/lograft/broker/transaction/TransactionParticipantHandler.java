package io.lograft.broker.transaction;

import io.lograft.broker.participant.TransactionDecision;
import io.lograft.broker.participant.TransactionParticipant;
import io.lograft.broker.participant.TransactionProtocolVersion;
import io.lograft.broker.participant.TransactionReply;
import io.lograft.broker.participant.TransactionReply.Refused;
import io.lograft.broker.participant.TransactionRequest;
import io.lograft.broker.transaction.TransactionalIdImage.Ended;
import io.lograft.model.ErrorCode;
import io.lograft.record.TransactionMarker.Outcome;
import java.util.List;
import java.util.Optional;

/**
 * Handles requests to the transaction coordinator that concern participants, the partitions and groups that a
 * transaction writes to. The requests add participants to a transaction, verify a write to a participant, or resolve a
 * transaction that a participant still has open.
 */
final class TransactionParticipantHandler {
    /** With the next two, this keeps an id's record below the size of a batch. */
    static final int PARTITIONS_MAX = 10_000;

    static final int GROUPS_MAX = 100;

    /** How many ended transactions of an id may have pending markers when the next one begins. */
    static final int UNFINISHED_MAX = 8;

    private TransactionParticipantHandler() {}

    static void add(
            long requestId, TransactionRequest.Add request, TransactionalIdState id, TransactionCallContext turn) {
        TransactionalIdImage image = id.image();
        if (!image.isCurrent(request.producer())) {
            turn.replyConfirmed(
                    requestId, InitProducerAndEndTxnHandler.notInTransaction(id.name, image, request.producer()));
            return;
        }
        TransactionalIdImage grown = image.adding(request.participants(), turn.wallMs(), turn.topics());
        Optional<Refused> refusal = checkRoom(id, image, grown);
        if (refusal.isPresent()) {
            turn.reply(requestId, refusal.get());
            return;
        }
        // Written even if nothing is new, so that a deposed coordinator cannot answer.
        turn.write(id.name, grown);
        id.connection = Math.max(id.connection, request.connection());
        turn.replyAfterMarkers(requestId, new TransactionReply.Admitted(grown.number()), id, request.participants());
    }

    private static Optional<Refused> checkRoom(
            TransactionalIdState id, TransactionalIdImage before, TransactionalIdImage grown) {
        if (isTooMany(grown.open().orElseThrow().participants())) {
            return Optional.of(new Refused(
                    ErrorCode.INVALID_REQUEST,
                    "a transaction may write to " + PARTITIONS_MAX + " partitions and " + GROUPS_MAX
                            + " groups at most"));
        }
        if (before.open().isPresent()) {
            return Optional.empty();
        }
        if (before.number() == Integer.MAX_VALUE) {
            return Optional.of(new Refused(
                    ErrorCode.UNKNOWN_TRANSACTIONAL_ID,
                    "the producer of '" + id.name + "' has used up its transaction numbers; initialize it again"));
        }
        List<TransactionParticipant> pending = before.ended().stream()
                .flatMap(ended -> ended.pendingMarkers().stream())
                .toList();
        return before.ended().size() > UNFINISHED_MAX || isTooMany(pending)
                ? Optional.of(id.markerPendingError(pending.getFirst()))
                : Optional.empty();
    }

    private static boolean isTooMany(List<TransactionParticipant> participants) {
        long groups = participants.stream()
                .filter(TransactionParticipant.Group.class::isInstance)
                .count();
        return groups > GROUPS_MAX || participants.size() - groups > PARTITIONS_MAX;
    }

    static void admit(
            long requestId, TransactionRequest.Admit request, TransactionalIdState id, TransactionCallContext turn) {
        TransactionalIdImage image = id.stored();
        List<TransactionParticipant> requester = List.of(request.participant());
        if (!image.isCurrent(request.producer())) {
            turn.replyConfirmed(
                    requestId, InitProducerAndEndTxnHandler.notInTransaction(id.name, image, request.producer()));
        } else if (request.lastMarkerNumber() > image.endedNumber()) {
            // The participant has the marker of a transaction that has not ended here, so an unclean election has cut
            // the coordinator's log. The numbers of this producer id would be used twice.
            TransactionalIdImage retired =
                    id.image().forcingAbort().withProducer(image.producer().exhausted(), Optional.of(image.producer()));
            turn.write(id.name, retired);
            turn.reply(requestId, InitProducerAndEndTxnHandler.notInTransaction(id.name, retired, request.producer()));
        } else if (isInOpen(image, request.participant())) {
            // If this coordinator is deposed and the transaction has ended, the number makes the answer useless.
            turn.replyAfterMarkers(requestId, new TransactionReply.Admitted(image.number()), id, requester);
        } else if (request.flow() == TransactionProtocolVersion.V2) {
            add(
                    requestId,
                    new TransactionRequest.Add(
                            id.name, request.producer(), requester, TransactionRequest.NO_CONNECTION),
                    id,
                    turn);
        } else {
            turn.replyConfirmed(
                    requestId,
                    new Refused(
                            ErrorCode.INVALID_TRANSACTION_STATE,
                            request.participant() + " is not part of an open transaction of '" + id.name + "'"));
        }
    }

    private static boolean isInOpen(TransactionalIdImage image, TransactionParticipant participant) {
        return image.open()
                .filter(open -> open.participants().contains(participant))
                .isPresent();
    }

    static void resolve(
            long requestId,
            TransactionRequest.Resolve request,
            Optional<TransactionalIdState> known,
            TransactionCallContext turn) {
        if (known.isPresent()) {
            TransactionalIdState id = known.get();
            TransactionParticipant participant = request.participant();
            boolean isOpen = id.stored().isCurrent(request.producer()) && isInOpen(id.stored(), participant);
            if (isOpen && request.isAbortWanted()) {
                turn.forceAbort(id, TransactionEndReason.OPERATOR);
            }
            if (isOpen || id.pendingParticipants().contains(participant)) {
                turn.replyAfterMarkers(
                        requestId,
                        new TransactionReply.Held(id.name),
                        id,
                        request.isAbortWanted() ? List.of(participant) : List.of());
                return;
            }
        }
        turn.replyConfirmed(
                requestId,
                new TransactionReply.Orphaned(
                        endOfOrphan(request, known.flatMap(id -> id.stored().lastEnded()))));
    }

    /**
     * The participant has lost a marker. The transaction commits only if it can be no other than the last one, and that
     * was committed. An abort keeps the participant's number, so that it hides no later marker.
     */
    private static TransactionDecision endOfOrphan(TransactionRequest.Resolve request, Optional<Ended> lastEnded) {
        int known = Math.max(request.lastMarkerNumber(), 0);
        return lastEnded
                .filter(last -> last.isOf(request.producer(), Outcome.COMMIT))
                .filter(last -> last.decision().number() > known)
                .filter(last -> last.isFirstOfEpoch() || last.decision().number() == known + 1)
                .map(Ended::decision)
                .orElseGet(() -> new TransactionDecision(
                        request.producer(), request.producer().epoch(), known, Outcome.ABORT));
    }
}
