package io.lograft.broker.concurrent;

import io.lograft.broker.invariant.BrokenInvariantException;
import io.lograft.broker.invariant.Check;
import io.lograft.model.FutureErrors;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Lets a procedure wait in plain sequential code. A task has a thread of its own, but runs only while its
 * {@link EventLoop} waits for it. So it uses the loop's objects without locks, and a simulation repeats with its seed.
 * Other work of the loop runs only while the task is in {@link #await} or another method of this class.
 *
 * <pre>{@code
 * RemoteManifest manifest = await(downloads.manifest(key));
 * for (RemoteObject object : manifest.entries()) {
 *     await(store.delete(List.of(object.key())));
 * }
 * }</pre>
 *
 * <p>A {@link TaskQueue} starts tasks. The thread that completes an awaited future only posts to the task's loop, so no
 * other loop ever waits for a task. The threads are not virtual ones, because busy requests can occupy all carriers of
 * those.
 */
public final class Task {
    private static final ScopedValue<Task> CURRENT = ScopedValue.newInstance();

    /** Ends a waiting task whose loop has stopped. It is an error, so that no procedure takes it for a failed step. */
    private static final class Stopped extends Error {
        private static final long serialVersionUID = 1;

        Stopped() {
            super(null, null, false, false);
        }
    }

    private final EventLoop loop;
    private final Semaphore toTask = new Semaphore(0);
    private final Semaphore toLoop = new Semaphore(0);
    private boolean isStopped;

    /** Reports the task's result. It is null until the task has ended. */
    private Runnable ending;

    private Task(EventLoop loop) {
        this.loop = loop;
    }

    /**
     * Waits for a future, and returns its value or throws its failure. A checked exception arrives in a
     * {@link CompletionException}.
     */
    public static <T> T await(CompletableFuture<T> future) {
        Task task = current();
        if (!future.isDone() && !task.isStopped) {
            future.whenComplete((value, failure) -> task.loop.execute(task::takeTurn));
            task.toLoop.release();
            task.toTask.acquireUninterruptibly();
        }
        if (task.isStopped) {
            throw new Stopped();
        }
        try {
            return future.join();
        } catch (CompletionException failed) {
            throw FutureErrors.unchecked(failed);
        }
    }

    /** Waits until the future is done, or until the time is over. Returns whether it is done, with or without success. */
    public static boolean awaitUpTo(long ms, CompletableFuture<?> future) {
        CompletableFuture<Void> either = new CompletableFuture<>();
        EventLoop.Timer limit = current().loop.schedule(ms, () -> either.complete(null));
        future.whenComplete((value, failure) -> either.complete(null));
        await(either);
        limit.cancel();
        return future.isDone();
    }

    public static void sleep(long ms) {
        await(current().loop.delay(ms));
    }

    /** Runs work that blocks or computes for long on another thread, so that the loop can go on. */
    public static <T> T offload(Executor threads, Supplier<T> work) {
        return await(CompletableFuture.supplyAsync(work, threads));
    }

    /**
     * Works on several items at a time, and returns the results in the items' order. After a failure, it begins no
     * further item, and throws once those that have begun are over.
     */
    public static <I, T> List<T> each(List<I> items, int concurrency, Function<I, T> work) {
        EventLoop loop = current().loop;
        List<T> results = new ArrayList<>(Collections.nCopies(items.size(), null));
        Queue<Integer> left =
                IntStream.range(0, items.size()).boxed().collect(Collectors.toCollection(ArrayDeque::new));
        Supplier<Void> worker = () -> {
            try {
                for (Integer index = left.poll(); index != null; index = left.poll()) {
                    results.set(index, work.apply(items.get(index)));
                }
                return null;
            } finally {
                left.clear();
            }
        };
        if (Math.min(concurrency, items.size()) == 1) {
            worker.get();
            return results;
        }
        List<CompletableFuture<Void>> workers = new ArrayList<>();
        while (workers.size() < concurrency && !left.isEmpty()) {
            workers.add(start(loop, worker));
        }
        await(Futures.all(workers));
        return results;
    }

    /** Returns a queue on the loop of the calling task, for parts of its work that run side by side or take turns. */
    public static TaskQueue queue(int runningMax) {
        return new TaskQueue(current().loop, runningMax);
    }

    /** Runs a procedure up to its first wait. It must be called on the loop. */
    static <T> CompletableFuture<T> start(EventLoop loop, Supplier<T> procedure) {
        CompletableFuture<T> result = new CompletableFuture<>();
        Task task = new Task(loop);
        if (loop.register(task)) {
            Thread.ofPlatform()
                    .name(loop + " task")
                    .daemon()
                    .start(() -> ScopedValue.where(CURRENT, task).run(() -> task.run(procedure, result)));
            task.takeTurn();
        }
        return result;
    }

    static boolean isRunningOn(EventLoop loop) {
        return CURRENT.isBound() && CURRENT.get().loop.equals(loop);
    }

    private static Task current() {
        Check.that(CURRENT.isBound(), "only a task may wait");
        return CURRENT.get();
    }

    private <T> void run(Supplier<T> procedure, CompletableFuture<T> result) {
        toTask.acquireUninterruptibly();
        try {
            T value = procedure.get();
            ending = () -> result.complete(value);
        } catch (Stopped stopped) {
            ending = () -> {};
        } catch (BrokenInvariantException | Error broken) {
            ending = () -> loop.execute(() -> {
                throw broken;
            });
        } catch (Throwable failure) {
            ending = () -> result.completeExceptionally(failure);
        } finally {
            toLoop.release();
        }
    }

    /** Lets the task run until it waits again or ends. */
    private void takeTurn() {
        if (ending != null) {
            return;
        }
        toTask.release();
        toLoop.acquireUninterruptibly();
        if (ending != null) {
            loop.unregister(this);
            ending.run();
        }
    }

    /** Ends the task where it waits. Its future is never completed, just as a closed loop drops its other work. */
    void stop() {
        isStopped = true;
        takeTurn();
    }
}
