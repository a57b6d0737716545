package io.lograft.broker.statemachine;

/**
 * Stands between a state machine and its shell. A broker has none; the simulator checks invariants here, and plants the
 * mistakes that it has to find.
 */
public interface Interceptor<E, F> {
    static <E, F> Interceptor<E, F> none() {
        return new Interceptor<>() {};
    }

    /** Returns the event that the machine gets. */
    default E deliver(E event) {
        return event;
    }

    /** Has the shell execute an effect; returns as {@link Driver.Shell#execute} does. */
    default E execute(F effect, Driver.Shell<E, F> shell) {
        return shell.execute(effect);
    }

    /** All effects of an event have been executed without a failure. */
    default void settled() {}
}
