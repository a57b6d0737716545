package io.lograft.broker.coordinator;

import io.lograft.broker.concurrent.Clock;
import io.lograft.broker.concurrent.EventLoop;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;

/** The loop that a coordinator runs on: a thread's, or one in simulated time. Any thread. */
public interface ShardLoop extends Executor {
    /** Runs a task once, after at least this delay. */
    void schedule(long delayMs, Runnable task);

    Clock clock();

    /** False while the time of day is not to be trusted, so that nothing is forgotten for its age. */
    boolean isClockSound();

    /** The loop of a thread. */
    static ShardLoop of(EventLoop loop, BooleanSupplier isClockSound) {
        return new ShardLoop() {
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
