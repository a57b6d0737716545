package io.lograft.broker.replica;

import io.lograft.broker.participant.TransactionProtocolVersion;
import io.lograft.broker.participant.TransactionalBatchInfo;
import io.lograft.record.SentSequences;

/**
 * What a writer sends beside a batch. The same value goes from the front to the replica's state machine.
 *
 * @param timeoutMs how long to wait for the commit at most
 * @param clientLeaderEpoch the leader epoch that the writer knows, -1 for no check
 * @param sequences what the writer says of its sequences
 * @param transaction null for a batch that belongs to no transaction
 */
public record ProduceOptions(
        RequiredAcks acks,
        long timeoutMs,
        int clientLeaderEpoch,
        SentSequences sequences,
        TransactionalBatchInfo transaction) {

    /** Returns the options of a batch that comes without sequence information, and belongs to no transaction. */
    public static ProduceOptions of(RequiredAcks acks, long timeoutMs, int clientLeaderEpoch) {
        return new ProduceOptions(acks, timeoutMs, clientLeaderEpoch, SentSequences.NONE, null);
    }

    public ProduceOptions withSequences(SentSequences other) {
        return new ProduceOptions(acks, timeoutMs, clientLeaderEpoch, other, transaction);
    }

    /** Returns these options for a request that names a transactional id. */
    public ProduceOptions inTransaction(String transactionalId, TransactionProtocolVersion flow) {
        return new ProduceOptions(
                acks,
                timeoutMs,
                clientLeaderEpoch,
                sequences,
                new TransactionalBatchInfo.Records(transactionalId, flow));
    }

    public ProduceOptions withoutTransaction() {
        return transaction == null ? this : new ProduceOptions(acks, timeoutMs, clientLeaderEpoch, sequences, null);
    }
}
