package io.lograft.broker.participant;

/** The information that a partition leader needs about a transactional batch, in addition to its header. */
public sealed interface TransactionalBatchInfo {

    /** A producer's records, with the transactional id and protocol of their request. */
    record Records(String transactionalId, TransactionProtocolVersion flow) implements TransactionalBatchInfo {}

    /** A marker that the coordinator sent. */
    record Marker(TransactionDecision decision) implements TransactionalBatchInfo {}

    /** A marker that the leader writes itself, if the transaction that begins at this offset is still open. */
    record OrphanEnd(TransactionDecision decision, long openOffset) implements TransactionalBatchInfo {}
}
