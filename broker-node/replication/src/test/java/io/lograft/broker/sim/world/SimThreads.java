package io.lograft.broker.sim.world;

import io.lograft.broker.concurrent.Clock;
import io.lograft.broker.concurrent.EventLoop;
import io.lograft.broker.concurrent.ThreadSource;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.Executor;

/** The threads of one process, as steps of a {@link SimWorld}. */
public final class SimThreads implements ThreadSource {
    private static final long HELD_CHECK_MS = 40;

    /** Says when the thread of a name gets to run. */
    public interface Processor {
        /** The threads of a dead process never run again. */
        default boolean isAlive() {
            return true;
        }

        boolean isHeld(String thread);

        /** From a task's arrival to its end. */
        default long delayMs(String thread) {
            return 0;
        }

        /** A task begins to take its time. Returns what to run when that time is over. */
        default Runnable timed(String thread, Runnable task) {
            return task;
        }

        default void afterStep() {}
    }

    private final SimWorld world;
    private final Processor processor;

    public SimThreads(SimWorld world, Processor processor) {
        this.world = world;
        this.processor = processor;
    }

    @Override
    public EventLoop loop(String name, Clock clock) {
        return new Loop(name, clock).loop;
    }

    @Override
    public EventLoop taskLoop(String name, Clock clock) {
        EventLoop loop = loop(name, clock).allowTasks();
        world.closeAtEnd(loop);
        return loop;
    }

    @Override
    public Executor workers(String name, int count) {
        // A storage thread has its directory behind its name.
        return count == 1 ? new Worker(name.split(" ", 2)[0]) : task -> soon(name, task);
    }

    @Override
    public Executor helpers(String name, int count) {
        return Runnable::run;
    }

    private void soon(String thread, Runnable step) {
        Runnable timed = processor.timed(thread, step);
        world.after(processor.delayMs(thread), () -> run(thread, timed));
    }

    private void run(String thread, Runnable step) {
        if (!processor.isAlive()) {
            return;
        }
        if (processor.isHeld(thread)) {
            world.after(HELD_CHECK_MS, () -> run(thread, step));
        } else {
            step.run();
            processor.afterStep();
        }
    }

    private final class Worker implements Executor {
        private final String name;
        private final Deque<Runnable> tasks = new ArrayDeque<>();

        Worker(String name) {
            this.name = name;
        }

        @Override
        public void execute(Runnable task) {
            tasks.add(task);
            if (tasks.size() == 1) {
                soon(name, this::runFirst);
            }
        }

        private void runFirst() {
            tasks.element().run();
            tasks.remove();
            if (!tasks.isEmpty()) {
                soon(name, this::runFirst);
            }
        }
    }

    private final class Loop {
        private final String name;
        private final EventLoop loop;
        private boolean isAwake;
        private long alarmMs = Long.MAX_VALUE;

        Loop(String name, Clock clock) {
            this.name = name;
            this.loop = EventLoop.withoutThread(name, clock, this::wake);
        }

        private void wake() {
            if (!isAwake) {
                isAwake = true;
                soon(name, this::runBatch);
            }
        }

        private void runBatch() {
            isAwake = false;
            long dueMs = world.nowMs() + Math.max(1, loop.runBatch());
            if (dueMs < alarmMs) {
                alarmMs = dueMs;
                world.after(dueMs - world.nowMs(), () -> {
                    if (alarmMs == dueMs) {
                        alarmMs = Long.MAX_VALUE;
                        wake();
                    }
                });
            }
        }
    }
}
