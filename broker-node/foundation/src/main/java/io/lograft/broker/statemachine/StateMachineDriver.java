package io.lograft.broker.statemachine;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Runs a {@link StateMachine}: delivers one event at a time, and has the resulting effects (requested actions) executed
 * in order before the next event. An event raised during an effect is queued. If an effect fails, the remaining effects
 * are dropped, and the failure is delivered as the next event. Owned by: the machine's loop.
 */
public final class StateMachineDriver<E, F> {
    /** Executes effects. */
    @FunctionalInterface
    public interface Shell<E, F> {
        /** Returns the event that reports the effect's failure, or null. */
        E execute(F effect);

        /** Creates a shell for effects whose results arrive as ordinary events. */
        static <E, F> Shell<E, F> of(Consumer<F> executor) {
            return effect -> {
                executor.accept(effect);
                return null;
            };
        }
    }

    /** Executes the effects that would block the loop on another thread. The machine gets no event meanwhile. */
    public interface Offloader<E, F> {
        boolean blocks(F effect);

        /** Runs the execution elsewhere, and later gives its result to {@code then} on the loop. */
        void offload(Supplier<E> execution, Consumer<E> then);
    }

    private final StateMachine<E, F> machine;
    private final Shell<E, F> shell;
    private final LongSupplier nowMs;
    private final StateMachineInterceptor<E, F> interceptor;
    private final List<F> effects = new ArrayList<>();
    private final Deque<E> waiting = new ArrayDeque<>(2);
    /** Null if no effect blocks. */
    private Offloader<E, F> offloader;

    private boolean isOffloading;
    private boolean isBusy;
    private boolean isStopped;

    public StateMachineDriver(
            StateMachine<E, F> machine,
            Shell<E, F> shell,
            LongSupplier nowMs,
            StateMachineInterceptor<E, F> interceptor) {
        this.machine = machine;
        this.shell = shell;
        this.nowMs = nowMs;
        this.interceptor = interceptor;
    }

    /** Sets the offloader. Call before the first event. */
    public void offloadBy(Offloader<E, F> chosen) {
        offloader = chosen;
    }

    /** Delivers the event now, or after the one whose effects are being executed. */
    public void on(E event) {
        if (isBusy || isOffloading) {
            waiting.addLast(event);
            return;
        }
        isBusy = true;
        try {
            step(event);
            deliverWaiting();
        } finally {
            isBusy = false;
        }
    }

    private void deliverWaiting() {
        while (!isOffloading && !waiting.isEmpty()) {
            step(waiting.remove());
        }
    }

    private void step(E event) {
        if (!isStopped) {
            effects.clear();
            machine.on(interceptor.deliver(event), nowMs.getAsLong(), effects);
            executeFrom(0);
        }
    }

    private void executeFrom(int first) {
        for (int i = first; i < effects.size() && !isStopped; i++) {
            F effect = effects.get(i);
            if (offloader != null && offloader.blocks(effect)) {
                int next = i + 1;
                isOffloading = true;
                offloader.offload(() -> interceptor.execute(effect, shell), failure -> resume(next, failure));
                return;
            }
            E failure = interceptor.execute(effect, shell);
            if (failure != null) {
                waiting.addFirst(failure);
                return;
            }
        }
        interceptor.settled();
    }

    private void resume(int next, E failure) {
        isOffloading = false;
        isBusy = true;
        try {
            if (failure == null) {
                executeFrom(next);
            } else {
                waiting.addFirst(failure);
            }
            deliverWaiting();
        } finally {
            isBusy = false;
        }
    }

    /** No further event is delivered and no further effect executed, even of the present event. */
    public void stop() {
        isStopped = true;
    }
}
