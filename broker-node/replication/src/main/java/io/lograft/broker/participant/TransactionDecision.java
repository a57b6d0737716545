package io.lograft.broker.participant;

import io.lograft.record.TransactionMarker;
import io.lograft.record.TransactionMarker.Outcome;

/**
 * The end of one transaction, as its participants are told.
 *
 * @param producer the id and epoch that the transaction's batches have
 * @param markerEpoch the epoch that the marker has; a higher one fences the producer's
 * @param number of the transaction; the numbers of a producer id start at 1 and rise
 */
public record TransactionDecision(ProducerEpoch producer, short markerEpoch, int number, Outcome outcome) {
    /** The marker that a partition stores. */
    public TransactionMarker marker() {
        return new TransactionMarker(producer.producerId(), markerEpoch, outcome, number);
    }
}
