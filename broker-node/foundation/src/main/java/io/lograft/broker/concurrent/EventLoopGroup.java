package io.lograft.broker.concurrent;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;

/** A fixed number of event loops; objects that must stay together are pinned to one of them by a hash. */
public final class EventLoopGroup implements AutoCloseable {
    private static final long GOLDEN_RATIO = 0x9E3779B97F4A7C15L;

    private final List<EventLoop> loops;

    /** Starts {@code count} loops, each with a mailbox of {@code tasksMax}. */
    public EventLoopGroup(String name, int count, Clock clock, int tasksMax, Consumer<Throwable> fatalHandler) {
        this(name, count, numbered -> new EventLoop(numbered, clock, tasksMax, fatalHandler));
    }

    EventLoopGroup(String name, int count, Function<String, EventLoop> loop) {
        List<EventLoop> started = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            started.add(loop.apply(name + "-" + i));
        }
        this.loops = List.copyOf(started);
    }

    /** Returns a loop, round-robin for consecutive numbers. */
    public EventLoop loopFor(int number) {
        return loops.get(Math.floorMod(number, loops.size()));
    }

    /**
     * Always the same loop for equal keys. The hash is mixed, because keys come in strides: one of three brokers leads
     * every third partition, and those would share a third of 3, 15 or 63 loops.
     */
    public EventLoop loopForKey(Object key) {
        long mixed = key.hashCode() * GOLDEN_RATIO;
        mixed = (mixed ^ (mixed >>> 32)) * GOLDEN_RATIO;
        return loopFor((int) (mixed >>> 32));
    }

    public List<EventLoop> all() {
        return loops;
    }

    @Override
    public void close() {
        loops.forEach(EventLoop::close);
    }
}
