package io.lograft.broker.coordinator;

import io.lograft.broker.concurrent.Clock;
import io.lograft.broker.concurrent.EventLoop;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;

/**
 * The event loop on which a coordinator serves one partition of its internal topic. It is an interface, so that a
 * simulation can replace the real loop. Thread-safe.
 */
public interface CoordinatorLoop extends Executor {
    /** Runs a task once, after at least this delay. */
    void schedule(long delayMs, Runnable task);

    Clock clock();

    /** Returns false while the wall clock is unreliable, so that nothing may expire. */
    boolean isClockSound();

    /** Adapts a real event loop. */
    static CoordinatorLoop of(EventLoop loop, BooleanSupplier isClockSound) {
        return new CoordinatorLoop() {
            @Override
            public void execute(Runnable task) {
                loop.execute(task);
            }

            @Override
            public void schedule(long delayMs, Runnable task) {
                loop.schedule(delayMs, task);
            }

            @Override
            public Clock clock() {
                return loop.clock();
            }

            @Override
            public boolean isClockSound() {
                return isClockSound.getAsBoolean();
            }
        };
    }
}
