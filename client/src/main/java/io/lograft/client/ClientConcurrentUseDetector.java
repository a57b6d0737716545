package io.lograft.client;

import java.util.ConcurrentModificationException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;

/**
 * Detects concurrent use of a consumer or a transactional producer. It admits one thread at a time, and is reentrant.
 * Thread-safe.
 */
final class ClientConcurrentUseDetector {
    private final AtomicReference<Thread> user = new AtomicReference<>();
    /** The reentrancy count of the owning thread. */
    private int depth;

    /** Enters, or throws ConcurrentModificationException if another thread has entered. */
    void enter() {
        Thread me = Thread.currentThread();
        if (!user.compareAndSet(null, me) && user.get() != me) {
            throw new ConcurrentModificationException(
                    "a consumer or a transactional producer is for one thread at a time");
        }
        depth++;
    }

    void leave() {
        depth--;
        if (depth == 0) {
            user.set(null);
        }
    }

    /**
     * Waits to enter, and repeatedly runs {@code request} to make the other thread leave. Returns false after the
     * timeout.
     */
    boolean enterWithin(long timeoutNs, Runnable request) {
        Thread me = Thread.currentThread();
        long deadlineNs = System.nanoTime() + timeoutNs;
        while (!user.compareAndSet(null, me) && user.get() != me) {
            if (System.nanoTime() - deadlineNs >= 0) {
                return false;
            }
            request.run();
            LockSupport.parkNanos(1_000_000);
        }
        depth++;
        return true;
    }
}
