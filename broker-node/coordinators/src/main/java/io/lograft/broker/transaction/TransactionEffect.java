package io.lograft.broker.transaction;

import io.lograft.broker.participant.TransactionDecision;
import io.lograft.broker.participant.TransactionParticipant;
import io.lograft.broker.participant.TransactionReply;
import io.lograft.model.TopicId;
import java.util.Set;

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
     *
     * @param outputs for a group: the topics that the transaction wrote to. After a failover of the coordinator, those
     *     whose markers are known to be written are missing
     */
    record WriteMarker(TransactionParticipant participant, TransactionDecision decision, Set<TopicId> outputs)
            implements TransactionEffect {
        public WriteMarker(TransactionParticipant participant, TransactionDecision decision) {
            this(participant, decision, Set.of());
        }
    }

    /** Once everything that was appended before is committed, count a transaction that has ended. */
    record Count(TransactionEndReason ending) implements TransactionEffect {}
}
