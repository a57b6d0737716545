package io.lograft.broker.queue;

/**
 * A place in a partition of dead letters. The leader epoch comes first, because a partition that has lost its tail uses
 * offsets again, and the letters there are later ones.
 */
public record LetterPlace(int epoch, long offset) implements Comparable<LetterPlace> {
    /** The place after the letter that is here. */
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
