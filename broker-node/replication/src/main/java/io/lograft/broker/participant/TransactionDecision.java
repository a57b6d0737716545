package io.lograft.broker.participant;

import io.lograft.record.TransactionMarker;
import io.lograft.record.TransactionMarker.Outcome;

/**
 * The coordinator's decision to commit or abort one transaction, as sent to its participants.
 *
 * @param producer the id and epoch in the transaction's batches
 * @param markerEpoch the epoch in the marker; a higher one fences the producer
 * @param number the transaction's number, which counts from 1 for each producer id
 */
public record TransactionDecision(
        TransactionalProducerIdAndEpoch producer, short markerEpoch, int number, Outcome outcome) {
    /** The marker that a partition stores. */
    public TransactionMarker marker() {
        return new TransactionMarker(producer.producerId(), markerEpoch, outcome, number);
    }
}
