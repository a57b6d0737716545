package io.lograft.broker.statemachine;

import java.util.List;

/**
 * A deterministic state machine without I/O (a "pure core"). The same state, event and time always produce the same
 * effects.
 */
@FunctionalInterface
public interface StateMachine<E, F> {
    /** Takes one event, and appends the effects that the shell is to execute. */
    void on(E event, long nowMs, List<F> effects);
}
