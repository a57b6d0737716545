package io.lograft.broker.transaction;

import io.lograft.broker.participant.TransactionProtocolVersion;
import io.lograft.broker.participant.TransactionReply;
import io.lograft.broker.participant.TransactionReply.Granted;
import io.lograft.broker.participant.TransactionReply.Refused;
import io.lograft.broker.participant.TransactionRequest;
import io.lograft.broker.participant.TransactionalProducerIdAndEpoch;
import io.lograft.broker.transaction.TransactionalIdImage.Ended;
import io.lograft.model.ErrorCode;
import io.lograft.record.TransactionMarker.Outcome;
import java.util.Optional;
import java.util.OptionalLong;

/** Handles InitProducerId and EndTxn in the transaction coordinator. Both may bump the producer's epoch. */
final class InitProducerAndEndTxnHandler {
    /** From this number on a change of epoch takes a new producer id, long before the numbers run out. */
    private static final int NUMBER_TO_RENEW = 1 << 30;

    private InitProducerAndEndTxnHandler() {}

    static void init(
            long requestId,
            TransactionRequest.Init request,
            Optional<TransactionalIdState> known,
            TransactionCallContext turn) {
        Optional<TransactionalIdImage> image = known.map(TransactionalIdState::image);
        Optional<TransactionalProducerIdAndEpoch> present = request.present();
        if (image.isPresent()
                && present.isPresent()
                && !image.get().isCurrent(present.get())
                && !image.get().isPredecessor(present.get())) {
            turn.replyConfirmed(requestId, fenced(request.transactionalId(), present.get()));
            return;
        }
        Optional<TransactionalIdImage> started = image.isPresent()
                ? restarted(image.get(), request)
                : request.freshProducerId().stream()
                        .mapToObj(fresh -> TransactionalIdImage.first(fresh, request.timeoutMs()))
                        .findFirst();
        if (started.isEmpty()) {
            turn.reply(requestId, new TransactionReply.NeedsProducerId());
            return;
        }
        TransactionalIdState id =
                turn.write(request.transactionalId(), started.get().withTimeout(request.timeoutMs()));
        turn.replyAfterMarkers(requestId, new Granted(started.get().producer()), id, id.pendingParticipants());
    }

    /**
     * Returns the state after the producer's restart, or empty if that needs a fresh producer id and the request has
     * none.
     */
    private static Optional<TransactionalIdImage> restarted(
            TransactionalIdImage image, TransactionRequest.Init request) {
        if (request.present().filter(image::isPredecessor).isPresent()) {
            // The answer to its first request was lost, or its transaction timed out.
            return usable(image, request.freshProducerId());
        }
        // Flink takes epoch 0 for an id that was never used, so a known id starts a new producer id at 1.
        return successor(image, request.freshProducerId(), (short) 1)
                .map(next -> image.forcingAbort().withProducer(next, request.present()));
    }

    private static Optional<TransactionalIdImage> usable(TransactionalIdImage image, OptionalLong fresh) {
        return image.producer().isExhausted()
                ? successor(image, fresh, (short) 0).map(next -> image.withProducer(next, image.predecessor()))
                : Optional.of(image);
    }

    private static Optional<TransactionalProducerIdAndEpoch> successor(
            TransactionalIdImage image, OptionalLong fresh, short firstEpoch) {
        TransactionalProducerIdAndEpoch next = image.producer().next();
        if (!next.isExhausted() && image.number() < NUMBER_TO_RENEW) {
            return Optional.of(next);
        }
        return fresh.isPresent()
                ? Optional.of(new TransactionalProducerIdAndEpoch(fresh.getAsLong(), firstEpoch))
                : Optional.empty();
    }

    /** Commits or aborts a transaction. {@code EndOutcomesTest} has a table of the outcomes. */
    static void end(
            long requestId, TransactionRequest.End request, TransactionalIdState id, TransactionCallContext turn) {
        TransactionalIdImage image = id.image();
        TransactionalProducerIdAndEpoch requester = request.producer();
        boolean isRepeat = image.lastEnded()
                .filter(last -> last.isOf(requester, request.outcome()))
                .isPresent();
        if (image.isCurrent(requester)) {
            endAsCurrent(requestId, request, id, isRepeat, turn);
        } else if (image.isPredecessor(requester) && (isRepeat || isHarmlessAbort(request, image))) {
            // Only in V2 does the answer tell the producer its next epoch.
            grant(
                    requestId,
                    request.flow() == TransactionProtocolVersion.V2
                            ? usable(image, request.freshProducerId())
                            : Optional.of(image),
                    id,
                    turn);
        } else if (isRepeat && request.outcome() == Outcome.COMMIT) {
            // The commit succeeded before the producer was fenced. It hears so, but does not learn the new epoch.
            // A V2 producer then starts its sequences again. A partition without the marker would acknowledge its
            // next batch as a repeat, and its next commit would count as a repeat too.
            turn.barrier();
            turn.replyAfterMarkers(requestId, new Granted(requester), id, id.pendingParticipants());
        } else if (image.isPredecessor(requester) && !wasForced(image, requester)) {
            turn.replyConfirmed(requestId, nothingToEnd(request, image));
        } else {
            turn.replyConfirmed(requestId, notInTransaction(id.name, image, requester));
        }
    }

    private static void endAsCurrent(
            long requestId,
            TransactionRequest.End request,
            TransactionalIdState id,
            boolean isRepeat,
            TransactionCallContext turn) {
        TransactionalIdImage image = id.image();
        boolean isOpen = image.open().isPresent();
        boolean isV2 = request.flow() == TransactionProtocolVersion.V2;
        if (isOpen
                && !isV2
                && request.connection() != TransactionRequest.NO_CONNECTION
                && request.connection() < id.connection) {
            turn.reply(requestId, new TransactionReply.Overtaken());
            return;
        }
        if (!isOpen && !isRepeat && !isHarmlessAbort(request, image)) {
            turn.replyConfirmed(requestId, nothingToEnd(request, image));
            return;
        }
        Optional<String> lostTopic =
                request.outcome() == Outcome.COMMIT ? image.open().flatMap(turn.topics()::lostBy) : Optional.empty();
        if (lostTopic.isPresent()) {
            turn.forceAbort(id, TransactionEndReason.DELETION);
            turn.reply(
                    requestId,
                    new Refused(
                            ErrorCode.TRANSACTION_ABORTED,
                            "the transaction of '" + id.name + "' was aborted, because topic " + lostTopic.get()
                                    + " was deleted while it was open; a restore does not bring its records back"));
            return;
        }
        TransactionalIdImage ended = isOpen ? image.ending(request.outcome(), request.flow()) : image;
        // A V2 producer starts its sequences again after each answer, so it needs a new epoch even if nothing was open.
        grant(
                requestId,
                isV2
                        ? successor(image, request.freshProducerId(), (short) 0)
                                .map(next -> ended.withProducer(next, Optional.of(request.producer())))
                        : Optional.of(ended),
                id,
                turn);
    }

    /** An abort with nothing open succeeds, unless that would tell a producer that its commit was undone. */
    private static boolean isHarmlessAbort(TransactionRequest.End request, TransactionalIdImage image) {
        return request.outcome() == Outcome.ABORT
                && image.lastEnded()
                        .filter(last -> last.isOf(request.producer(), Outcome.COMMIT))
                        .isEmpty();
    }

    /** Writes even an image that has not changed, so that a deposed coordinator cannot answer. */
    private static void grant(
            long requestId,
            Optional<TransactionalIdImage> image,
            TransactionalIdState id,
            TransactionCallContext turn) {
        image.ifPresent(changed -> turn.write(id.name, changed));
        turn.reply(
                requestId,
                image.isPresent() ? new Granted(image.get().producer()) : new TransactionReply.NeedsProducerId());
    }

    private static Refused nothingToEnd(TransactionRequest.End request, TransactionalIdImage image) {
        String last = image.lastEnded()
                .map(Ended::decision)
                .filter(decision -> decision.producer().equals(request.producer()))
                .map(decision -> decision.outcome() == Outcome.COMMIT
                        ? "; its last one was committed"
                        : "; its last one was aborted")
                .orElse("");
        return new Refused(
                ErrorCode.INVALID_TRANSACTION_STATE,
                "'" + request.transactionalId() + "' has no open transaction" + last);
    }

    /** Why a producer may not write, or commit, now. */
    static Refused notInTransaction(
            String name, TransactionalIdImage image, TransactionalProducerIdAndEpoch requester) {
        if (image.isCurrent(requester)) {
            return new Refused(ErrorCode.INVALID_TRANSACTION_STATE, "the transaction of '" + name + "' has ended");
        }
        if (image.isPredecessor(requester) && wasForced(image, requester)) {
            return new Refused(
                    ErrorCode.TRANSACTION_ABORTED,
                    "the transaction of '" + name + "' was aborted, by an operator, for a deleted topic, or because it"
                            + " was open for longer than its timeout of " + image.timeoutMs() + " ms");
        }
        if (image.isPredecessor(requester) || image.producerIds().anyMatch(id -> id == requester.producerId())) {
            return fenced(name, requester);
        }
        return new Refused(
                ErrorCode.UNKNOWN_TRANSACTIONAL_ID,
                "transactional id '" + name + "' does not have producer id " + requester.producerId());
    }

    private static boolean wasForced(TransactionalIdImage image, TransactionalProducerIdAndEpoch requester) {
        return image.lastEnded()
                .filter(last -> last.isForced() && last.decision().producer().equals(requester))
                .isPresent();
    }

    /** Builds the error for a fenced producer. It omits the current epoch, which a zombie could use. */
    private static Refused fenced(String name, TransactionalProducerIdAndEpoch requester) {
        return new Refused(
                ErrorCode.PRODUCER_FENCED, requester + " is fenced: transactional id '" + name + "' has a newer epoch");
    }
}
