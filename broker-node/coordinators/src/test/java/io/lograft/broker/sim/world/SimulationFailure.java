package io.lograft.broker.sim.world;

import java.util.List;

/** An invariant did not hold, or the cluster did not come to rest. */
public final class SimulationFailure extends RuntimeException {
    private static final long serialVersionUID = 1;

    /** Separates the names of the broken invariants from the details. */
    static final String BROKEN = " broken: ";

    public SimulationFailure(String message) {
        super(message);
    }

    /** True if the message names this invariant, as {@code P1, R8 broken: ...} names two. */
    public boolean breaks(Invariant invariant) {
        int end = getMessage().indexOf(BROKEN);
        return end > 0 && List.of(getMessage().substring(0, end).split("\\W+")).contains(invariant.name());
    }
}
