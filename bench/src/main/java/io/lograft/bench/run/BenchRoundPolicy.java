package io.lograft.bench.run;

import io.lograft.bench.report.BenchResults;

/**
 * Decides how long a benchmark case warms up, and how many rounds it gets. Times are seconds since the start of the
 * run.
 *
 * @param deadline when the case should be over
 */
record BenchRoundPolicy(int rounds, double deadline) {
    /** A median of fewer rounds says little, so a case may take the warm-up time of later ones to get these. */
    private static final int ROUNDS_MIN = 3;

    /**
     * A contender warms up until its compilers are quiet, but only while there is time for that round and for all the
     * measured ones.
     */
    boolean warmsAgain(double compilingShare, double now, double roundSeconds) {
        return compilingShare >= BenchResults.QUIET_SHARE && now + (rounds + 1) * roundSeconds <= deadline;
    }

    /**
     * Returns whether to run another round. The first always runs, and those up to the minimum may exceed the deadline
     * by {@code graceSeconds}.
     */
    boolean measuresAgain(int done, double now, double roundSeconds, double graceSeconds) {
        return done == 0 || (done < rounds && now + roundSeconds <= deadline + (done < ROUNDS_MIN ? graceSeconds : 0));
    }
}
