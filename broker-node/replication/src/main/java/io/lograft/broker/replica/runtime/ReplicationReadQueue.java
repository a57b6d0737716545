package io.lograft.broker.replica.runtime;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Executor;

/**
 * Queues a leader's segment reads for followers, and starts them in order. It pauses while too many read bytes are
 * unsent, so a thousand partitions that catch up use no more memory than a few. Thread-safe.
 */
public final class ReplicationReadQueue {
    static final int THREADS = 2;
    static final int UNSENT_BYTES_MAX = 2 << 20;

    private final Executor threads;

    // Guarded by this object's monitor.
    private final Queue<Runnable> waiting = new ArrayDeque<>();
    private int runningCount;
    private long unsentBytes;

    ReplicationReadQueue(Executor threads) {
        this.threads = threads;
    }

    /** Queues a read. The callers bound the queue: a partition has at most one read for each follower. */
    void submit(Runnable read) {
        synchronized (this) {
            waiting.add(read);
        }
        startWaiting();
    }

    /** Counts bytes that a read keeps in memory until {@link #release}. */
    synchronized void hold(int bytes) {
        unsentBytes += bytes;
    }

    void release(int bytes) {
        hold(-bytes);
        startWaiting();
    }

    private void startWaiting() {
        for (Runnable read = take(); read != null; read = take()) {
            start(read);
        }
    }

    private void start(Runnable first) {
        threads.execute(() -> {
            for (Runnable read = first; read != null; read = takeNext()) {
                read.run();
            }
        });
    }

    private synchronized Runnable takeNext() {
        runningCount--;
        return take();
    }

    /** Returns the next read, or null if none may start now. */
    private synchronized Runnable take() {
        if (waiting.isEmpty() || runningCount == THREADS || unsentBytes >= UNSENT_BYTES_MAX) {
            return null;
        }
        runningCount++;
        return waiting.remove();
    }
}
