package io.lograft.broker.invariant;

/**
 * Checks invariants of our own code, and is always on. A failure is a bug, so nothing continues after it: a failed
 * check of a replica stops that replica, and any other stops the broker.
 */
public final class Check {
    private Check() {}

    public static void that(boolean holds, String message) {
        if (!holds) {
            throw new BrokenInvariantException(message);
        }
    }

    /** Requires two offsets, positions or counts to be ordered. The message gets both values. */
    public static void atMost(long value, long limit, String what) {
        if (value > limit) {
            throw new BrokenInvariantException(what + ": " + value + " is greater than " + limit);
        }
    }

    /** Requires two offsets or epochs to be equal. The message gets both values. */
    public static void equal(long value, long expected, String what) {
        if (value != expected) {
            throw new BrokenInvariantException(what + ": " + value + " instead of " + expected);
        }
    }

    /** Checks a change of state, and names both states if it is illegal. */
    public static void transition(boolean isLegal, Enum<?> from, Enum<?> to, String what) {
        if (!isLegal) {
            throw new BrokenInvariantException(what + " is " + from + ", and cannot become " + to);
        }
    }
}
