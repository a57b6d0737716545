package io.lograft.broker.sim;

/** What the clients of a run write. Each workload has its own runs, so a new one changes no run of the others. */
enum SimWorkload {
    /** Records without keys, which only retention and operators delete. */
    PLAIN,
    /** Values and tombstones of keys, in a compacted topic. */
    COMPACTED
}
