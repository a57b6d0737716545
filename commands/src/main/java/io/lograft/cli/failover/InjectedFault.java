package io.lograft.cli.failover;

import java.io.IOException;

/**
 * A fault that {@code perf failover} injects into a cluster and then undoes. Each instance is used once, by one thread.
 */
interface InjectedFault {
    /** The target, for the report: a broker's id, or a word. */
    String victim();

    /** Applies the fault; an orderly one returns when it is over. */
    void inject() throws IOException, InterruptedException;

    /** Returns true if the fault has effects that {@link #heal} must undo. */
    boolean needsHealing();

    /** Undoes the fault, and returns once the stopped broker runs again. */
    void heal() throws IOException, InterruptedException;
}
