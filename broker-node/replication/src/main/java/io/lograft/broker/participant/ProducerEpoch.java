package io.lograft.broker.participant;

/** A producer id with one of its epochs: what a transactional producer shows with each request. */
public record ProducerEpoch(long producerId, short epoch) {
    /** No producer gets this epoch. It is kept for the marker that fences the epoch before it. */
    private static final short EXHAUSTED = Short.MAX_VALUE;

    /** True if the producer needs a new producer id to go on. */
    public boolean isExhausted() {
        return epoch == EXHAUSTED;
    }

    public ProducerEpoch next() {
        return isExhausted() ? this : new ProducerEpoch(producerId, (short) (epoch + 1));
    }

    public ProducerEpoch exhausted() {
        return new ProducerEpoch(producerId, EXHAUSTED);
    }

    @Override
    public String toString() {
        return "producer " + producerId + " epoch " + epoch;
    }
}
