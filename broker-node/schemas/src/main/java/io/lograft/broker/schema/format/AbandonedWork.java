package io.lograft.broker.schema.format;

/** Ends the parsing or comparing of schemas when the request has timed out, which interrupts the working thread. */
public final class AbandonedWork extends RuntimeException {
    private static final long serialVersionUID = 1;

    private AbandonedWork() {
        super("the request has timed out", null, false, false);
    }

    /** Every loop that can take long calls this. */
    public static void check() {
        if (Thread.currentThread().isInterrupted()) {
            throw new AbandonedWork();
        }
    }
}
