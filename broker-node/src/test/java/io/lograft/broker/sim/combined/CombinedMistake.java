package io.lograft.broker.sim.combined;

/** The mistakes that can be planted in a combined run. Each names the invariant that it must break. */
enum CombinedMistake {
    NONE
}
