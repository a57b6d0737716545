package io.lograft.broker.concurrent;

import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Runs a limited number of blocking tasks, each on its own virtual thread, and rejects any beyond the limit.
 * Thread-safe.
 */
public final class BoundedVirtualThreadExecutor implements AutoCloseable {
    private static final long CLOSE_MS_MAX = 1_000;

    private final ExecutorService threads;
    private final Semaphore slots;
    private final Consumer<Throwable> fatalHandler;

    /**
     * Starts no thread yet.
     *
     * @param fatalHandler gets the exceptions of tasks
     */
    public BoundedVirtualThreadExecutor(String name, int limit, Consumer<Throwable> fatalHandler) {
        this.threads = Executors.newThreadPerTaskExecutor(
                Thread.ofVirtual().name(name + "-", 0).factory());
        this.slots = new Semaphore(limit);
        this.fatalHandler = fatalHandler;
    }

    /** Starts the task, or returns false if the limit is reached or this is closed. Never blocks. */
    public boolean tryExecute(Runnable task) {
        if (!slots.tryAcquire()) {
            return false;
        }
        try {
            threads.execute(() -> run(task));
            return true;
        } catch (java.util.concurrent.RejectedExecutionException closed) {
            slots.release();
            return false;
        }
    }

    private void run(Runnable task) {
        try {
            task.run();
        } catch (Throwable broken) {
            fatalHandler.accept(broken);
        } finally {
            slots.release();
        }
    }

    /** Takes no more tasks, and interrupts those that are not done within a second. */
    @Override
    public void close() {
        threads.shutdown();
        try {
            if (!threads.awaitTermination(CLOSE_MS_MAX, TimeUnit.MILLISECONDS)) {
                threads.shutdownNow();
            }
        } catch (InterruptedException e) {
            threads.shutdownNow();
            Thread.currentThread().interrupt();
        }
    }
}
