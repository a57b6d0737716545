package io.lograft.broker.concurrent;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * A thread pool that runs a limited number of blocking tasks at a time, such as flushes, recovery and deletions. Its
 * task queue has no limit, so callers must bound what they submit, for example to one flush per partition and one
 * recovery per replica at a time.
 */
public final class BlockingTaskPool implements Executor, AutoCloseable {
    private final int runningMax;
    private final Consumer<Throwable> fatalHandler;
    /** A cached pool wakes the thread that worked last. A fixed one would take turns through all, each with cold caches. */
    private final ExecutorService threads;

    // Guarded by this object's monitor.
    private final Queue<Runnable> waiting = new ArrayDeque<>();
    private int runningCount;

    /** Starts no thread before it is needed; one that has had nothing to do for long ends. */
    public BlockingTaskPool(String name, int count, Consumer<Throwable> fatalHandler) {
        this.runningMax = count;
        this.fatalHandler = fatalHandler;
        this.threads = Executors.newCachedThreadPool(
                Thread.ofPlatform().name(name + "-", 0).daemon(true).factory());
    }

    /** Runs the task on one of the threads; a task that throws ends the process by the fatal handler. Any thread. */
    @Override
    public void execute(Runnable task) {
        synchronized (this) {
            if (threads.isShutdown()) {
                throw new RejectedExecutionException("the workers are closed");
            }
            if (runningCount == runningMax) {
                waiting.add(task);
                return;
            }
            runningCount++;
        }
        threads.execute(() -> runFrom(task));
    }

    private void runFrom(Runnable first) {
        for (Runnable task = first; task != null; task = next()) {
            try {
                task.run();
            } catch (Throwable broken) {
                fatalHandler.accept(broken);
            }
        }
    }

    private synchronized Runnable next() {
        if (waiting.isEmpty()) {
            runningCount--;
        }
        return waiting.poll();
    }

    /** Waits up to five seconds for the running and queued tasks. */
    @Override
    public void close() {
        threads.shutdown();
        try {
            if (!threads.awaitTermination(5, TimeUnit.SECONDS)) {
                dropWaiting();
                threads.shutdownNow();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private synchronized void dropWaiting() {
        waiting.clear();
    }
}
