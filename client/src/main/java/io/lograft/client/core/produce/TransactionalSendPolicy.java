package io.lograft.client.core.produce;

import io.lograft.model.ErrorCode;

/**
 * The rules of a producer within one transaction. A transaction has one identity, so nothing can be written behind a
 * sequence gap. A failed batch therefore fails all records of the partition, until the next transaction supplies its
 * identity. Owned by: client loop.
 */
final class TransactionalSendPolicy implements SendPolicy {
    private final int inFlightMax;
    private final SequenceCounter sequences;

    TransactionalSendPolicy(int inFlightMax, SequenceCounter sequences) {
        this.inFlightMax = inFlightMax;
        this.sequences = sequences;
    }

    @Override
    public SendPolicy withIdentity(ProducerIdentity identity) {
        return IdempotentSendPolicy.under(identity, inFlightMax);
    }

    @Override
    public int inFlightMax() {
        return inFlightMax;
    }

    @Override
    public void assignSequences(ProducerBatch batch) {
        sequences.assign(batch);
    }

    /** A batch with an invalid record is not split, because that record fails the transaction in any case. */
    @Override
    public boolean isFixedBySplitting(ProducerBatch batch, ErrorCode code, int blamedCount) {
        return code == ErrorCode.RECORD_TOO_LARGE && !batch.isUncertain();
    }

    @Override
    public boolean isFixedByRestart(ProducerBatch batch, ErrorCode code, boolean isOldest) {
        return false;
    }

    @Override
    public boolean failsAlone(ProducerBatch batch, ErrorCode code) {
        return false;
    }

    @Override
    public AfterFailure afterFailure() {
        return AfterFailure.FAIL_TRANSACTION;
    }
}
