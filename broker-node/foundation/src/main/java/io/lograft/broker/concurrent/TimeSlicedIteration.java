package io.lograft.broker.concurrent;

import java.util.Collections;
import java.util.Iterator;
import java.util.function.Consumer;

/**
 * Iterates over many items on an event loop, in time slices, because processing an item may block on the disk. Between
 * slices, the loop's thread ({@link EventLoopCarrierThread}) runs other tasks and serves its sockets. Owned by: that
 * event loop.
 */
public final class TimeSlicedIteration<T> {
    private final EventLoop loop;
    private final Iterable<T> items;
    private final Consumer<T> visit;
    private Iterator<T> unvisited = Collections.emptyIterator();

    /** The items' iterator must tolerate changes, as that of a concurrent collection does. */
    public TimeSlicedIteration(EventLoop loop, Iterable<T> items, Consumer<T> visit) {
        this.loop = loop;
        this.items = items;
        this.visit = visit;
    }

    /** Starts an iteration, unless one is in progress. */
    public void begin() {
        if (!unvisited.hasNext()) {
            unvisited = items.iterator();
            proceed();
        }
    }

    private void proceed() {
        long endMs = loop.clock().nowMs() + EventLoopCarrierThread.TURN_MS;
        while (unvisited.hasNext()) {
            if (loop.clock().nowMs() >= endMs) {
                loop.execute(this::proceed);
                return;
            }
            visit.accept(unvisited.next());
        }
    }
}
