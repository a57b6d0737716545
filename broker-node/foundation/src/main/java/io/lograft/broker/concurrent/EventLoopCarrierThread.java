package io.lograft.broker.concurrent;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * A network thread that also runs some of the broker's event loops. It repeats three steps: do socket I/O, run each
 * event loop that has work, and flush the output of those loops together. Thread-safe.
 */
final class EventLoopCarrierThread {
    /** After so long, a turn begins no further task, and a pass no further turn. */
    static final long TURN_MS = 10;

    /** A thread that has not finished a pass within this time probably waits for a disk. */
    static final long STUCK_NS = TimeUnit.MILLISECONDS.toNanos(100);

    private static final long IDLE = Long.MIN_VALUE;

    private final ScheduledExecutorService thread;
    private final LongSupplier nowNs;
    private final Consumer<Throwable> fatalHandler;
    private final Runnable pass = this::pass;
    private final Queue<SharedThreadEventLoop> due = new ConcurrentLinkedQueue<>();
    private final Queue<Runnable> output = new ConcurrentLinkedQueue<>();
    private final AtomicLong busyNs = new AtomicLong();

    /** When the pass that is due or running was asked for. */
    private final AtomicLong passRequestedNs = new AtomicLong(IDLE);

    EventLoopCarrierThread(ScheduledExecutorService thread, LongSupplier nowNs, Consumer<Throwable> fatalHandler) {
        this.thread = thread;
        this.nowNs = nowNs;
        this.fatalHandler = fatalHandler;
    }

    void add(SharedThreadEventLoop loop) {
        due.add(loop);
        if (tryRequestPass()) {
            thread.execute(pass);
        }
    }

    /** Defers a task to the end of the current pass. Called by a loop during its turn on this thread. */
    void atEndOfPass(Runnable task) {
        output.add(task);
    }

    Future<?> schedule(long delayMs, Runnable task) {
        return thread.schedule(task, delayMs, TimeUnit.MILLISECONDS);
    }

    private boolean tryRequestPass() {
        return passRequestedNs.get() == IDLE && passRequestedNs.compareAndSet(IDLE, nowNs.getAsLong());
    }

    private void pass() {
        long startNs = nowNs.getAsLong();
        long nsMax = TimeUnit.MILLISECONDS.toNanos(TURN_MS);
        for (int left = due.size(); left > 0 && nowNs.getAsLong() - startNs < nsMax; left--) {
            SharedThreadEventLoop loop = due.poll();
            if (loop != null) {
                loop.turn(this);
            }
        }
        sendOutput();
        busyNs.addAndGet(nowNs.getAsLong() - startNs);
        passRequestedNs.set(IDLE);
        if (!due.isEmpty() && tryRequestPass()) {
            // Netty reads its sockets before a task that is scheduled, but not before one that is executed.
            schedule(0, pass);
        }
    }

    private void sendOutput() {
        for (Runnable task = output.poll(); task != null; task = output.poll()) {
            try {
                task.run();
            } catch (Throwable broken) {
                fatalHandler.accept(broken);
            }
        }
    }

    /** Returns the time spent in passes since the last call. */
    long takeBusyNs() {
        return busyNs.getAndSet(0);
    }

    boolean isStuck(long atNs) {
        long sinceNs = passRequestedNs.get();
        return sinceNs != IDLE && atNs - sinceNs >= STUCK_NS;
    }

    /** Hands over the loops and the output that wait here. */
    void leaveWorkTo(EventLoopCarrierThread other) {
        if (!output.isEmpty()) {
            other.thread.execute(this::sendOutput);
        }
        for (SharedThreadEventLoop loop = due.poll(); loop != null; loop = due.poll()) {
            other.add(loop);
        }
    }
}
