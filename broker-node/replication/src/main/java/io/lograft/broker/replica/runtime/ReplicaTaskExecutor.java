package io.lograft.broker.replica.runtime;

import io.lograft.broker.concurrent.Clock;
import io.lograft.broker.concurrent.EventLoop;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Runs one replica's tasks on its shared partition loop. For a blocking change, such as a truncation, it lends the log
 * to a disk thread. The replica's tasks queue up meanwhile, so the log has one owner at a time, and the loop continues
 * with its other replicas and sockets. Owned by: partition loop, but any thread may submit tasks.
 */
final class ReplicaTaskExecutor implements Executor {
    /** New work is refused while so many tasks wait for the log. */
    static final int WAITING_MAX = 1_000;

    private static final long STUCK_MS = 250;

    private final EventLoop loop;
    private final Executor disk;
    private final Runnable beforeTask;
    private final Runnable logReturned;
    /** The queued blocking changes. The first is running. */
    private final Queue<Runnable> changes = new ArrayDeque<>(0);

    private final Queue<Runnable> waiting = new ArrayDeque<>(0);
    private volatile boolean isFull;

    private boolean isRefusing;

    /** A client's request that can be refused without access to the log. */
    private record Refusable(Runnable task, Runnable refusal) implements Runnable {
        @Override
        public void run() {
            task.run();
        }
    }

    /** {@code beforeTask} runs on the loop before each task, and {@code logReturned} after each change. */
    ReplicaTaskExecutor(EventLoop loop, Executor disk, Runnable beforeTask, Runnable logReturned) {
        this.beforeTask = beforeTask;
        this.loop = loop;
        this.disk = disk;
        this.logReturned = logReturned;
    }

    Clock clock() {
        return loop.clock();
    }

    @Override
    public void execute(Runnable task) {
        loop.execute(() -> runWithLog(task));
    }

    /** See {@link EventLoop#tryExecute}. */
    boolean tryExecute(Runnable task) {
        return !isFull && loop.tryExecute(() -> runWithLog(task));
    }

    /**
     * Submits a request unless the loop is overloaded. Its {@code refusal} runs instead if {@link #refuseIfStuck} has
     * found the disk stuck.
     */
    boolean tryExecute(Runnable task, Runnable refusal) {
        return tryExecute(new Refusable(task, refusal));
    }

    /**
     * If the current change is still running after a short timeout, runs {@code stuck} and refuses requests until the
     * change ends. Loop only.
     */
    void refuseIfStuck(Runnable stuck) {
        Runnable change = changes.peek();
        if (change == null) {
            return;
        }
        loop.schedule(STUCK_MS, () -> {
            if (change.equals(changes.peek())) {
                isRefusing = true;
                stuck.run();
                isFull = false;
                for (int count = waiting.size(); count > 0; count--) {
                    runWithLog(waiting.remove());
                }
            }
        });
    }

    EventLoop.Timer schedule(long delayMs, Runnable task) {
        return loop.schedule(delayMs, () -> runWithLog(task));
    }

    /** Runs the task now, or when the log is back. Loop only. */
    void runWithLog(Runnable task) {
        beforeTask.run();
        if (isRefusing && task instanceof Refusable request) {
            request.refusal().run();
        } else if (isLogLent()) {
            waiting.add(task);
            isFull = waiting.size() >= WAITING_MAX;
        } else {
            task.run();
        }
    }

    boolean isLogLent() {
        return !changes.isEmpty();
    }

    /**
     * Runs the change on a thread of the disk once the present task has ended, and gives its result to {@code then} on the
     * loop. The change may use the replica's state, but must not deliver events. Loop only.
     */
    <T> void lendLog(Supplier<T> change, Consumer<T> then) {
        changes.add(() -> {
            T result = change.get();
            loop.execute(() -> takeBack(() -> then.accept(result)));
        });
        if (changes.size() == 1) {
            beginChange();
        }
    }

    private void beginChange() {
        loop.execute(() -> disk.execute(changes.element()));
    }

    private void takeBack(Runnable then) {
        changes.remove();
        isRefusing = false;
        if (isLogLent()) {
            beginChange();
        }
        logReturned.run();
        then.run();
        while (!isLogLent() && !waiting.isEmpty()) {
            waiting.remove().run();
        }
        isFull = waiting.size() >= WAITING_MAX;
    }
}
