package io.lograft.broker.concurrent;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Consumer;

/**
 * The {@link ThreadSource} of a real broker, as opposed to the simulator's. Starts threads, and ends all of them when
 * it is closed. Thread-safe.
 */
public final class PlatformThreadSource implements ThreadSource, AutoCloseable {
    private static final int LOOP_TASKS_MAX = 20_000;

    private final EventLoopThreadBalancer scheduler;
    private final Consumer<Throwable> fatal;
    private final List<EventLoop> loops = new CopyOnWriteArrayList<>();
    private final List<BlockingTaskPool> pools = new CopyOnWriteArrayList<>();

    /** {@code fatal} gets the throwable of a task, and is expected to end the process. */
    public PlatformThreadSource(Consumer<Throwable> fatal) {
        this(List.of(), fatal);
    }

    /**
     * Creates a source that runs {@link #networkLoops} on the given threads. They must keep running until this is
     * closed.
     */
    public PlatformThreadSource(List<ScheduledExecutorService> networkThreads, Consumer<Throwable> fatal) {
        this.scheduler = new EventLoopThreadBalancer(networkThreads, System::nanoTime, fatal);
        this.fatal = fatal;
    }

    @Override
    public EventLoop loop(String name, Clock clock) {
        EventLoop loop = new EventLoop(name, clock, LOOP_TASKS_MAX, fatal);
        loops.add(loop);
        return loop;
    }

    /** Without network threads, the loops get threads of their own. */
    @Override
    public EventLoopGroup networkLoops(String name, int count, Clock clock) {
        return scheduler.hasThreads()
                ? new EventLoopGroup(
                        name,
                        count,
                        numbered -> scheduler
                                .newLoop(numbered, clock, LOOP_TASKS_MAX)
                                .loop())
                : loops(name, count, clock);
    }

    @Override
    public Executor workers(String name, int count) {
        BlockingTaskPool pool = new BlockingTaskPool(name, count, fatal);
        pools.add(pool);
        return pool;
    }

    /**
     * Closes the loops first, and then the pools in creation order. A closed pool throws when given a task, whereas a
     * closed loop drops it.
     */
    @Override
    public void close() {
        loops.forEach(EventLoop::close);
        scheduler.close();
        pools.forEach(BlockingTaskPool::close);
    }
}
