package io.lograft.client.core.produce;

import io.lograft.model.ErrorCode;
import java.util.List;

/**
 * The rules of an idempotent producer. A failed batch would leave a sequence gap, so later batches continue under a new
 * identity (id and epoch). An uncertain batch is sent under another identity only to a leader that is known to lack it,
 * because no other one would recognize it as a duplicate. Owned by: client loop.
 */
final class IdempotentSendPolicy implements SendPolicy {
    private final int inFlightMax;

    /** Null while the sender needs a new identity. */
    private SequenceCounter sequences;

    private boolean isIdentityRequested;

    IdempotentSendPolicy(int inFlightMax, SequenceCounter sequences) {
        this.inFlightMax = inFlightMax;
        this.sequences = sequences;
    }

    /** Returns the policy that numbers batches from 0 under this identity, which may be that of a transaction. */
    static SendPolicy under(ProducerIdentity identity, int inFlightMax) {
        SequenceCounter sequences = new SequenceCounter(identity);
        return identity.isTransactional()
                ? new TransactionalSendPolicy(inFlightMax, sequences)
                : new IdempotentSendPolicy(inFlightMax, sequences);
    }

    @Override
    public SendPolicy withIdentity(ProducerIdentity identity) {
        return under(identity, inFlightMax);
    }

    @Override
    public boolean awaitIdentity(List<PartitionSenderEffect> effects) {
        if (sequences == null && !isIdentityRequested) {
            isIdentityRequested = true;
            effects.add(new PartitionSenderEffect.RequestIdentity());
        }
        return sequences == null;
    }

    @Override
    public int inFlightMax() {
        return inFlightMax;
    }

    @Override
    public void assignSequences(ProducerBatch batch) {
        sequences.assign(batch);
    }

    /**
     * A leader that finds the oldest batch out of order has lost acknowledged records, as it may with acks=leader. It
     * would call a batch that it has a duplicate, so it has neither this one nor a later one.
     */
    @Override
    public boolean isFixedByRestart(ProducerBatch batch, ErrorCode code, boolean isOldest) {
        return (isOldest && code == ErrorCode.OUT_OF_ORDER_SEQUENCE)
                || SendPolicy.super.isFixedByRestart(batch, code, isOldest);
    }

    @Override
    public void restartSequences(ProducerBatch batch) {
        dropIdentity();
    }

    @Override
    public void failedAlone(ProducerBatch batch, boolean isNewest) {
        if (isNewest && sequences != null && sequences.hasAssigned(batch)) {
            sequences.takeBack(batch);
        } else {
            dropIdentity();
        }
    }

    @Override
    public void failedAll() {
        dropIdentity();
    }

    private void dropIdentity() {
        sequences = null;
    }
}
