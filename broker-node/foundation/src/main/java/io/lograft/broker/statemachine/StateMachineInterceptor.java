package io.lograft.broker.statemachine;

/**
 * A hook between a state machine and the code that carries out the actions that the state machine returns. A real
 * broker installs no hook. The simulator installs hooks to check invariants, and to inject bugs that those checks must
 * find.
 */
public interface StateMachineInterceptor<E, F> {
    static <E, F> StateMachineInterceptor<E, F> none() {
        return new StateMachineInterceptor<>() {};
    }

    /** Returns the event that the machine gets. */
    default E deliver(E event) {
        return event;
    }

    /** Has the shell execute an effect; returns as {@link StateMachineDriver.Shell#execute} does. */
    default E execute(F effect, StateMachineDriver.Shell<E, F> shell) {
        return shell.execute(effect);
    }

    /** All effects of an event have been executed without a failure. */
    default void settled() {}
}
