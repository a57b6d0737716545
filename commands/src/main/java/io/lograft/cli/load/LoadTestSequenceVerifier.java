package io.lograft.cli.load;

import java.util.Arrays;
import java.util.BitSet;

/**
 * Verifies that a load test's numbered records are consumed exactly once, and in order within each lane (a partition or
 * a key). It uses one bit for each record. Does no I/O. Not thread-safe.
 */
public final class LoadTestSequenceVerifier {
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

    /**
     * Records the next number of a lane, and returns the lane's highest so far. A result other than the argument means
     * out of order.
     */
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
