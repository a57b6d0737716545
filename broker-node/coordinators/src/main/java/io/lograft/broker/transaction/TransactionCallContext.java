package io.lograft.broker.transaction;

import io.lograft.broker.participant.TransactionParticipant;
import io.lograft.broker.participant.TransactionReply;
import io.lograft.broker.participant.TransactionRequest;
import io.lograft.record.TransactionMarker.Outcome;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/**
 * Lets the transaction coordinator's logic read the time and change the state of transactional ids during one call. It
 * collects the actions that must follow, such as appending state records, sending transaction markers and responding.
 */
final class TransactionCallContext {
    private final TransactionalIdIndex ids;
    private final TransactionSettings settings;
    private final TopicIncarnationLookup topics;
    private final TransactionShard.Clocks now;
    private final List<TransactionEffect> effects;

    TransactionCallContext(
            TransactionalIdIndex ids,
            TransactionSettings settings,
            TopicIncarnationLookup topics,
            TransactionShard.Clocks now,
            List<TransactionEffect> effects) {
        this.ids = ids;
        this.settings = settings;
        this.topics = topics;
        this.now = now;
        this.effects = effects;
    }

    TopicIncarnationLookup topics() {
        return topics;
    }

    long wallMs() {
        return now.wallMs();
    }

    /** Stores a change. If it ends the open transaction, the markers follow; if it begins one, its timeout starts. */
    TransactionalIdState write(String name, TransactionalIdImage changed) {
        return write(name, changed, TransactionEndReason.FENCED);
    }

    /** {@code ifForced} is the cause if the change aborts the transaction without its producer. */
    private TransactionalIdState write(String name, TransactionalIdImage changed, TransactionEndReason ifForced) {
        boolean wasOpen = ids.named(name).flatMap(id -> id.stored().open()).isPresent();
        TransactionalIdState id = append(name, changed.updatedAt(now.wallMs()));
        if (changed.open().isEmpty()) {
            id.setDeadline(after(settings.idExpirationMs()));
        } else if (!wasOpen) {
            id.setDeadline(after(changed.timeoutMs()));
        }
        if (wasOpen && changed.open().isEmpty()) {
            TransactionalIdImage.Ended ended = changed.ended().getLast();
            id.connection = TransactionRequest.NO_CONNECTION;
            id.refuseHeldAdmissions(
                    InitProducerAndEndTxnHandler.notInTransaction(
                            name, changed, ended.decision().producer()),
                    effects);
            id.sendMarkers(ended, effects);
            TransactionEndReason requested = ended.decision().outcome() == Outcome.COMMIT
                    ? TransactionEndReason.COMMIT
                    : TransactionEndReason.ABORT;
            effects.add(new TransactionEffect.Count(ended.isForced() ? ifForced : requested));
        }
        ids.reschedule(id);
        return id;
    }

    /** Stores an image as it is, without counting that as a use of the id. */
    TransactionalIdState append(String name, TransactionalIdImage image) {
        effects.add(new TransactionEffect.Append(new TransactionStateRecord(name, Optional.of(image))));
        return ids.put(name, image);
    }

    /** Aborts the open transaction without its producer, which may continue once it has aborted too. */
    void forceAbort(TransactionalIdState id, TransactionEndReason cause) {
        TransactionalIdImage image = id.image();
        write(
                id.name,
                image.forcingAbort().withProducer(image.producer().next(), Optional.of(image.producer())),
                cause);
    }

    /** The monotonic time after a delay, which may be endless. */
    long after(long delayMs) {
        long atMs = now.nowMs() + delayMs;
        return atMs < now.nowMs() ? Long.MAX_VALUE : atMs;
    }

    void reply(long requestId, TransactionReply reply) {
        effects.add(new TransactionEffect.Reply(requestId, reply));
    }

    /** Appends a no-op record, so that later responses wait for proof that this coordinator is not deposed. */
    void barrier() {
        effects.add(new TransactionEffect.Append(TransactionStateRecord.BARRIER));
    }

    /**
     * Replies after a barrier. Use it for a final response that writes nothing, which a deposed coordinator could
     * otherwise give from stale state.
     */
    void replyConfirmed(long requestId, TransactionReply reply) {
        barrier();
        reply(requestId, reply);
    }

    void replyAfterMarkers(
            long requestId,
            TransactionReply reply,
            TransactionalIdState id,
            Collection<TransactionParticipant> awaited) {
        id.replyAfterMarkers(requestId, reply, awaited, now.nowMs(), effects);
        ids.reschedule(id);
    }
}
