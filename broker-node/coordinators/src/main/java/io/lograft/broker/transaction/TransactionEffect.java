package io.lograft.broker.transaction;

import io.lograft.broker.participant.TransactionDecision;
import io.lograft.broker.participant.TransactionParticipant;
import io.lograft.broker.participant.TransactionReply;

/**
 * An action that the transaction coordinator's state machine requests, as it does no I/O itself. Its runtime carries
 * out the actions in order.
 */
public sealed interface TransactionEffect {

    /** Append the record. The shard has applied it already. */
    record Append(TransactionStateRecord record) implements TransactionEffect {}

    /** Answer the request once everything that was appended before is committed. Each request is answered once. */
    record Reply(long requestId, TransactionReply reply) implements TransactionEffect {}

    /**
     * Once everything that was appended before is committed, send the marker until the participant has committed it.
     * Then call {@link TransactionShard#markerWritten}.
     */
    record WriteMarker(TransactionParticipant participant, TransactionDecision decision) implements TransactionEffect {}

    /** Once everything that was appended before is committed, count a transaction that has ended. */
    record Count(TransactionEndReason ending) implements TransactionEffect {}
}
