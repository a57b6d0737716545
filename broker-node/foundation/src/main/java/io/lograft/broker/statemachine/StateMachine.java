package io.lograft.broker.statemachine;

import java.util.List;

/** A pure core: the same state, event and time lead to the same effects. */
@FunctionalInterface
public interface StateMachine<E, F> {
    /** Takes one event, and appends the effects that the shell is to execute. */
    void on(E event, long nowMs, List<F> effects);
}
