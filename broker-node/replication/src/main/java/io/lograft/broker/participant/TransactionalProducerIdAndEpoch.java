package io.lograft.broker.participant;

/** A producer id and epoch, which a transactional producer sends with each request. */
public record TransactionalProducerIdAndEpoch(long producerId, short epoch) {
    /** No producer gets this epoch. It is kept for the marker that fences the epoch before it. */
    private static final short EXHAUSTED = Short.MAX_VALUE;

    /** Returns true if the producer needs a new producer id to continue. */
    public boolean isExhausted() {
        return epoch == EXHAUSTED;
    }

    public TransactionalProducerIdAndEpoch next() {
        return isExhausted() ? this : new TransactionalProducerIdAndEpoch(producerId, (short) (epoch + 1));
    }

    public TransactionalProducerIdAndEpoch exhausted() {
        return new TransactionalProducerIdAndEpoch(producerId, EXHAUSTED);
    }

    @Override
    public String toString() {
        return "producer " + producerId + " epoch " + epoch;
    }
}
