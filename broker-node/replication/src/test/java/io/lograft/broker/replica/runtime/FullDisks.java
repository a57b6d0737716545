package io.lograft.broker.replica.runtime;

/** Lets tests of other packages say what a disk measures. */
public final class FullDisks {
    private static final long TOTAL_BYTES = 1L << 30;

    private FullDisks() {}

    /** Only the broker's reserve is free. */
    public static void fillToReserve(DiskSpaceBudget diskBudget) {
        diskBudget.measured(DiskSpaceBudget.reserveBytes(TOTAL_BYTES), TOTAL_BYTES);
    }
}
