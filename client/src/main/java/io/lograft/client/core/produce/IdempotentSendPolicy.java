package io.lograft.client.core.produce;

import java.util.List;

/**
 * The rules of an idempotent producer. A failed batch would leave a sequence gap, so later batches continue under a new
 * identity (id and epoch). An uncertain batch is never sent under another identity, because the leader would not
 * recognize it as a duplicate. Owned by: client loop.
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
