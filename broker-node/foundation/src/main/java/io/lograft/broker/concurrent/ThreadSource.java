package io.lograft.broker.concurrent;

import java.util.concurrent.Executor;

/**
 * Creates a broker's event loops and executors. {@link PlatformThreadSource} uses real threads, while the simulator's
 * implementation runs everything on one thread under virtual time.
 */
public interface ThreadSource {
    EventLoop loop(String name, Clock clock);

    /** Returns a loop for {@link Task}s. It must carry neither records nor heartbeats. */
    default EventLoop taskLoop(String name, Clock clock) {
        return loop(name, clock).allowTasks();
    }

    default EventLoopGroup loops(String name, int count, Clock clock) {
        return new EventLoopGroup(name, count, numbered -> loop(numbered, clock));
    }

    /** Loops whose work comes from the network and goes back to it. They may run on the network's threads. */
    default EventLoopGroup networkLoops(String name, int count, Clock clock) {
        return loops(name, count, clock);
    }

    /** Returns an executor for tasks that may block. With a count of one they run in order. */
    Executor workers(String name, int count);

    /** Returns an executor for tasks whose caller blocks until they are done. They may run on the caller's thread. */
    default Executor helpers(String name, int count) {
        return workers(name, count);
    }
}
