package io.lograft.broker.queue;

/**
 * A leader epoch and offset in a partition of a dead-letter topic. It is ordered by epoch first, because a partition
 * that has lost its tail reuses offsets for later dead letters.
 */
public record LetterPlace(int epoch, long offset) implements Comparable<LetterPlace> {
    /** Returns the position of the next offset. */
    public LetterPlace next() {
        return new LetterPlace(epoch, offset + 1);
    }

    public boolean isBefore(LetterPlace other) {
        return compareTo(other) < 0;
    }

    @Override
    public int compareTo(LetterPlace other) {
        return epoch != other.epoch ? Integer.compare(epoch, other.epoch) : Long.compare(offset, other.offset);
    }
}
