package io.lograft.broker.transaction;

/** The actions that a shard asks for, in order. */
public sealed interface TransactionEffect {

    /** Append the record. The shard has applied it already. */
    record Append(TransactionRecord record) implements TransactionEffect {}

    /** Answer the request once everything that was appended before is committed. Each request is answered once. */
    record Reply(long requestId, TransactionReply reply) implements TransactionEffect {}

    /**
     * Once everything that was appended before is committed, send the marker until the participant has committed it.
     * Then call {@link TransactionShard#markerWritten}.
     */
    record WriteMarker(Participant participant, TransactionDecision decision) implements TransactionEffect {}

    /** Once everything that was appended before is committed, count a transaction that has ended. */
    record Count(TransactionEnding ending) implements TransactionEffect {}
}
