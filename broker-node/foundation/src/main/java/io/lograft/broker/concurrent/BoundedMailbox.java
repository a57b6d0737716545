package io.lograft.broker.concurrent;

import java.util.ArrayDeque;

/**
 * The task queue of an event loop. Several threads add tasks, and one thread takes them. {@link #offer} adds new work
 * from outside, and refuses it when the queue is full. {@link #put} adds a follow-up to work already accepted, such as
 * the completion of a flush or the failure of a gRPC stream. Follow-ups are never refused, because the accepted work
 * bounds their number.
 */
final class BoundedMailbox {
    private final int tasksMax;
    private final Object lock = new Object();
    private ArrayDeque<Runnable> waiting = new ArrayDeque<>();
    private boolean isClosed;

    BoundedMailbox(int tasksMax) {
        if (tasksMax < 1) {
            throw new IllegalArgumentException("a mailbox of " + tasksMax + " tasks");
        }
        this.tasksMax = tasksMax;
    }

    /** Adds the task and returns true, or returns false without adding it if the mailbox is full or closed. */
    boolean offer(Runnable task) {
        synchronized (lock) {
            if (isClosed || waiting.size() >= tasksMax) {
                return false;
            }
            add(task);
            return true;
        }
    }

    /** Adds the task even if the mailbox is full. Returns false only if the mailbox is closed. */
    boolean put(Runnable task) {
        synchronized (lock) {
            if (isClosed) {
                return false;
            }
            add(task);
            return true;
        }
    }

    private void add(Runnable task) {
        waiting.add(task);
        if (waiting.size() == 1) {
            lock.notify();
        }
    }

    /**
     * Swaps the waiting tasks for an empty queue. Waits up to {@code timeoutMs} for the first task, or not at all for
     * 0.
     */
    @SuppressWarnings("WaitNotInLoop") // A spurious wake-up only makes the loop look at its timers once more.
    ArrayDeque<Runnable> exchange(ArrayDeque<Runnable> empty, long timeoutMs) throws InterruptedException {
        synchronized (lock) {
            if (waiting.isEmpty() && timeoutMs > 0 && !isClosed) {
                lock.wait(timeoutMs);
            }
            return exchange(empty);
        }
    }

    /** Swaps the waiting tasks for an empty queue, without waiting. */
    ArrayDeque<Runnable> exchange(ArrayDeque<Runnable> empty) {
        synchronized (lock) {
            ArrayDeque<Runnable> taken = waiting;
            waiting = empty;
            return taken;
        }
    }

    void close() {
        synchronized (lock) {
            isClosed = true;
            lock.notify();
        }
    }

    boolean isClosedAndEmpty() {
        synchronized (lock) {
            return isClosed && waiting.isEmpty();
        }
    }
}
