package io.lograft.broker.queue;

/**
 * A leader epoch and offset in a partition of a dead-letter topic. It is ordered by epoch first, because a partition
 * that has lost its tail reuses offsets for later dead letters.
 */
public record DeadLetterPosition(int epoch, long offset) implements Comparable<DeadLetterPosition> {
    /** Returns the position of the next offset. */
    public DeadLetterPosition next() {
        return new DeadLetterPosition(epoch, offset + 1);
    }

    public boolean isBefore(DeadLetterPosition other) {
        return compareTo(other) < 0;
    }

    @Override
    public int compareTo(DeadLetterPosition other) {
        return epoch != other.epoch ? Integer.compare(epoch, other.epoch) : Long.compare(offset, other.offset);
    }
}
