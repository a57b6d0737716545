package io.lograft.broker.concurrent;

import io.lograft.broker.invariant.Check;
import io.lograft.model.FutureErrors;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/**
 * Starts {@link Task}s on a loop in the order of the calls, and only so many at a time. Each kind of procedure has a
 * queue of its own. That bounds the number of threads, and one kind cannot hold another up. A queue of one is a lock.
 *
 * <p>Any thread may add a task. On the loop, one that finds room runs up to its first wait before the call returns. The
 * callers limit how many they add.
 */
public final class TaskQueue implements Executor {
    private final EventLoop loop;
    private final int runningMax;
    private final AtomicInteger unfinishedCount = new AtomicInteger();

    // Owned by the loop.
    private final Queue<Runnable> waiting = new ArrayDeque<>();
    private int runningCount;

    public TaskQueue(EventLoop loop, int runningMax) {
        Check.that(loop.allowsTasks(), "the loop " + loop + " must not wait for tasks");
        this.loop = loop;
        this.runningMax = runningMax;
    }

    /** Runs one procedure on a loop of its own, and blocks until it returns or throws. It is for commands. */
    public static <T> T runAlone(String name, Supplier<T> procedure) {
        CompletableFuture<T> result = new CompletableFuture<>();
        try (EventLoop loop = new EventLoop(name, Clock.SYSTEM, 1, result::completeExceptionally).allowTasks()) {
            new TaskQueue(loop, 1).execute(() -> result.complete(procedure.get()));
            return result.join();
        } catch (CompletionException failed) {
            throw FutureErrors.unchecked(failed);
        }
    }

    /** Adds a procedure. The future has its result or its exception, and completes on the loop. */
    public <T> CompletableFuture<T> supply(Supplier<T> procedure) {
        CompletableFuture<T> result = new CompletableFuture<>();
        unfinishedCount.incrementAndGet();
        Runnable add = () -> {
            waiting.add(() -> start(procedure, result));
            startWaiting();
        };
        if (loop.isInLoop()) {
            add.run();
        } else {
            loop.execute(add);
        }
        return result;
    }

    /** Adds a procedure without a result, like {@link #supply}. */
    public CompletableFuture<Void> run(Runnable procedure) {
        return supply(() -> {
            procedure.run();
            return null;
        });
    }

    /** Adds a procedure that handles its own failures. An exception is a bug, as in any other work of the loop. */
    @Override
    public void execute(Runnable procedure) {
        run(procedure).exceptionally(failure -> {
            loop.execute(() -> {
                throw FutureErrors.unchecked(failure);
            });
            return null;
        });
    }

    /** Returns true if no task runs or waits. */
    public boolean isIdle() {
        return unfinishedCount.get() == 0;
    }

    /** Returns how many tasks have not begun. It must be called on the loop. */
    public int waitingCount() {
        return waiting.size();
    }

    private void startWaiting() {
        while (runningCount < runningMax && !waiting.isEmpty()) {
            runningCount++;
            waiting.remove().run();
        }
    }

    private <T> void start(Supplier<T> procedure, CompletableFuture<T> result) {
        Task.start(loop, procedure).whenComplete((value, failure) -> {
            runningCount--;
            unfinishedCount.decrementAndGet();
            // A call from here would deepen the stack with each task that ends without a wait.
            if (!waiting.isEmpty()) {
                loop.execute(this::startWaiting);
            }
            if (failure == null) {
                result.complete(value);
            } else {
                result.completeExceptionally(failure);
            }
        });
    }
}
