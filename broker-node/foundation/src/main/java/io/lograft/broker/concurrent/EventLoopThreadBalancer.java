package io.lograft.broker.concurrent;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Schedules a broker's event loops on as few network threads as the load needs. Fewer threads batch better: each extra
 * thread needs its own wake-up, its own message to each peer, and often its own fsync. Under light load, a loop runs on
 * whichever network thread has just received a message for it. Under heavier load, the loops are spread over 2, 4, 8 or
 * more threads. Thread-safe.
 */
final class EventLoopThreadBalancer implements AutoCloseable {
    static final long REVIEW_NS = TimeUnit.MILLISECONDS.toNanos(100);

    /** A thread needs the rest of its time for its sockets. */
    private static final double BUSY_SHARE_MAX = 0.5;

    /** Twice this is still below the maximum, so a steady load keeps its threads. */
    private static final double BUSY_SHARE_MIN = 0.2;

    private final List<EventLoopCarrierThread> threads = new ArrayList<>();
    private final List<SharedThreadEventLoop> loops = new CopyOnWriteArrayList<>();
    private final LongSupplier nowNs;
    private final Consumer<Throwable> fatalHandler;
    private final AtomicLong reviewedNs;

    /** The number of the current thread, or null if it is no network thread. */
    @SuppressWarnings("ThreadLocalUsage") // Several brokers may run in one process.
    private final ThreadLocal<Integer> ownNumber = new ThreadLocal<>();

    /** Among how many threads the loops are divided. */
    private volatile int width = 1;

    /** The thread that has woken a loop last. It takes the work from other kinds of threads, such as finished fsyncs. */
    private volatile int latest;

    /** The threads must run until this is closed. */
    EventLoopThreadBalancer(
            List<ScheduledExecutorService> network, LongSupplier nowNs, Consumer<Throwable> fatalHandler) {
        this.nowNs = nowNs;
        this.fatalHandler = fatalHandler;
        this.reviewedNs = new AtomicLong(nowNs.getAsLong());
        for (ScheduledExecutorService thread : network) {
            int number = threads.size();
            threads.add(new EventLoopCarrierThread(thread, nowNs, fatalHandler));
            thread.execute(() -> ownNumber.set(number));
        }
    }

    boolean hasThreads() {
        return !threads.isEmpty();
    }

    Consumer<Throwable> fatalHandler() {
        return fatalHandler;
    }

    synchronized SharedThreadEventLoop newLoop(String name, Clock clock, int tasksMax) {
        SharedThreadEventLoop loop =
                new SharedThreadEventLoop(name, clock, new BoundedMailbox(tasksMax), this, loops.size());
        loops.add(loop);
        return loop;
    }

    /** The thread for the next turn of the loop with this number. */
    EventLoopCarrierThread threadFor(int loop) {
        int among = width;
        if (among > 1) {
            return firstFreeFrom(loop % among);
        }
        Integer own = ownNumber.get();
        if (own != null) {
            latest = own;
        }
        return firstFreeFrom(own == null ? latest : own);
    }

    /** If all threads are stuck, the first one is as good as any. */
    private EventLoopCarrierThread firstFreeFrom(int first) {
        long atNs = nowNs.getAsLong();
        for (int i = 0; i < threads.size(); i++) {
            EventLoopCarrierThread thread = threads.get((first + i) % threads.size());
            if (!thread.isStuck(atNs)) {
                return thread;
            }
        }
        return threads.get(first);
    }

    /** Fits the number of threads to the load, and takes the work away from those that are stuck. */
    void reviewIfDue() {
        if (threads.size() == 1) {
            return;
        }
        long atNs = nowNs.getAsLong();
        long lastNs = reviewedNs.get();
        if (atNs - lastNs < REVIEW_NS || !reviewedNs.compareAndSet(lastNs, atNs)) {
            return;
        }
        long busiestNs = 0;
        for (int i = 0; i < threads.size(); i++) {
            busiestNs = Math.max(busiestNs, threads.get(i).takeBusyNs());
            relieve(threads.get(i), firstFreeFrom(i));
        }
        width = nextWidth(width, (double) busiestNs / (atNs - lastNs));
    }

    private void relieve(EventLoopCarrierThread thread, EventLoopCarrierThread free) {
        if (free != thread) {
            thread.leaveWorkTo(free);
            // The alarm of any loop may be on the stuck thread.
            loops.forEach(SharedThreadEventLoop::wakeForTimers);
        }
    }

    private int nextWidth(int now, double busiestShare) {
        if (busiestShare > BUSY_SHARE_MAX) {
            return Math.min(threads.size(), 2 * now);
        }
        return busiestShare < BUSY_SHARE_MIN ? Math.ceilDiv(now, 2) : now;
    }

    @Override
    public void close() {
        loops.forEach(SharedThreadEventLoop::close);
    }
}
