package io.lograft.broker.participant;

/** What a leader must know about a batch that belongs to a transaction, besides its header. */
public sealed interface TransactionalWrite {

    /** A producer's records, with what its request said. */
    record Records(String transactionalId, TransactionFlow flow) implements TransactionalWrite {}

    /** A marker that the coordinator sent. */
    record Marker(TransactionDecision decision) implements TransactionalWrite {}

    /** A marker that the leader writes itself, if the transaction that begins at this offset is still open. */
    record OrphanEnd(TransactionDecision decision, long openOffset) implements TransactionalWrite {}
}
