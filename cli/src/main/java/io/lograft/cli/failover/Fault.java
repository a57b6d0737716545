package io.lograft.cli.failover;

import java.io.IOException;

/** An event that is about to happen, and how the cluster is made whole after it. Used once, by one thread. */
interface Fault {
    /** The target, for the report: a broker's id, or a word. */
    String victim();

    /** Applies the fault; an orderly one returns when it is over. */
    void strike() throws IOException, InterruptedException;

    /** True where {@link #heal} has something to do. */
    boolean isHealed();

    /** Makes the cluster whole: returns once the stopped broker runs again. */
    void heal() throws IOException, InterruptedException;
}
