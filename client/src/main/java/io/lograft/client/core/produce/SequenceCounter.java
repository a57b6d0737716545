package io.lograft.client.core.produce;

/** Numbers the records of one partition under one producer identity, from 0. Owned by: client loop. */
final class SequenceCounter {
    private final ProducerIdentity identity;
    private int nextSequence;

    SequenceCounter(ProducerIdentity identity) {
        this.identity = identity;
    }

    /** Gives a batch the next sequences. A resent batch keeps its own, so that the leader recognizes a duplicate. */
    void assign(ProducerBatch batch) {
        if (!hasAssigned(batch)) {
            batch.stamp(identity, nextSequence);
            nextSequence = (nextSequence + batch.recordCount()) & Integer.MAX_VALUE;
        }
    }

    boolean hasAssigned(ProducerBatch batch) {
        return identity.equals(batch.identity);
    }

    /** Takes back the sequences of the newest batch, which must not have been written. */
    void takeBack(ProducerBatch newest) {
        nextSequence = newest.baseSequence;
    }
}
