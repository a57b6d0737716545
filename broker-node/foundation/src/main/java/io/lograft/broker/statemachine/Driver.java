package io.lograft.broker.statemachine;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Delivers events to a state machine one at a time, and has each event's effects executed in order before the next. An
 * event that an effect causes waits for its turn. A failed effect drops the effects behind it, and its failure is the
 * next event. Owned by: the machine's loop.
 */
public final class Driver<E, F> {
    /** Executes effects. */
    @FunctionalInterface
    public interface Shell<E, F> {
        /** Returns the event that reports the effect's failure, or null. */
        E execute(F effect);

        /** For effects whose outcomes come as ordinary events. */
        static <E, F> Shell<E, F> of(Consumer<F> executor) {
            return effect -> {
                executor.accept(effect);
                return null;
            };
        }
    }

    private final StateMachine<E, F> machine;
    private final Shell<E, F> shell;
    private final LongSupplier nowMs;
    private final Interceptor<E, F> interceptor;
    private final List<F> effects = new ArrayList<>();
    private final Deque<E> waiting = new ArrayDeque<>(2);
    private boolean isBusy;
    private boolean isStopped;

    public Driver(StateMachine<E, F> machine, Shell<E, F> shell, LongSupplier nowMs, Interceptor<E, F> interceptor) {
        this.machine = machine;
        this.shell = shell;
        this.nowMs = nowMs;
        this.interceptor = interceptor;
    }

    /** Delivers the event now, or after the one whose effects are being executed. */
    public void on(E event) {
        if (isBusy) {
            waiting.addLast(event);
            return;
        }
        isBusy = true;
        try {
            for (E next = event; next != null && !isStopped; next = waiting.poll()) {
                step(next);
            }
        } finally {
            isBusy = false;
        }
    }

    private void step(E event) {
        effects.clear();
        machine.on(interceptor.deliver(event), nowMs.getAsLong(), effects);
        for (int i = 0; i < effects.size() && !isStopped; i++) {
            E failure = interceptor.execute(effects.get(i), shell);
            if (failure != null) {
                waiting.addFirst(failure);
                return;
            }
        }
        interceptor.settled();
    }

    /** No further event is delivered and no further effect executed, even of the present event. */
    public void stop() {
        isStopped = true;
    }
}
