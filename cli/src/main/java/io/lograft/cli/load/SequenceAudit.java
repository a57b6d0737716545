package io.lograft.cli.load;

import java.util.Arrays;
import java.util.BitSet;

/**
 * Checks numbered records as they come back: each once, and in the order of their numbers within a lane, which is a
 * partition or a key. Pure; not thread-safe. One bit of memory a record.
 */
public final class SequenceAudit {
    private final BitSet seen = new BitSet();
    private int[] highestOfLane = {};
    private int count;

    /** Takes the number of a record that was read; false if it had been read before. */
    public boolean add(int number) {
        if (seen.get(number)) {
            return false;
        }
        seen.set(number);
        count++;
        return true;
    }

    /** Takes the next number of a lane; returns the highest so far, which is another one if this is out of order. */
    public int follow(int lane, int number) {
        if (lane >= highestOfLane.length) {
            highestOfLane = Arrays.copyOf(highestOfLane, 2 * lane + 1);
        }
        highestOfLane[lane] = Math.max(number, highestOfLane[lane]);
        return highestOfLane[lane];
    }

    /** How many different numbers were read. */
    public int count() {
        return count;
    }

    /** How many numbers were not read although a higher one was. */
    public int gapCount() {
        return seen.length() - count;
    }

    public int firstMissing() {
        return seen.nextClearBit(0);
    }
}
