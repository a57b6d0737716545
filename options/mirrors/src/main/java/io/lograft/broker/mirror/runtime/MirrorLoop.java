package io.lograft.broker.mirror.runtime;

import io.lograft.broker.access.RequestFailedException;
import io.lograft.broker.mirror.SourceClusterClient;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * The event loop of a mirror's thread, with a task queue and a connection to the source cluster. It is not an
 * {@code EventLoop}, because Kafka's network client needs its owner to wait inside {@link SourceClusterClient#poll}.
 * Only {@link #run} blocks, so the simulator calls {@link #turn} instead. Owned by: its thread, except for the methods
 * marked "any thread".
 */
public final class MirrorLoop implements Executor, Runnable {
    static final long TURN_MS = 100;

    /** What a loop does in each turn. It never blocks. */
    interface Work {
        /** Returns the time until the next turn is due. A task or an answer of the source brings it forward. */
        long turn();

        default void end() {}
    }

    private final String name;
    private final Supplier<SourceClusterClient> connector;
    private final Work work;
    private final Queue<Runnable> mailbox = new ConcurrentLinkedQueue<>();
    private final Semaphore mail = new Semaphore(0);

    /** Null while there is no connection. */
    private volatile SourceClusterClient source;

    private volatile boolean isClosed;

    MirrorLoop(String name, Supplier<SourceClusterClient> connector, Work work) {
        this.name = name;
        this.connector = connector;
        this.work = work;
    }

    public String name() {
        return name;
    }

    /** Queues a task, and wakes the loop. Callable from any thread. */
    @Override
    public void execute(Runnable task) {
        mailbox.add(task);
        mail.release();
        SourceClusterClient connected = source;
        if (connected != null) {
            connected.wakeUp();
        }
    }

    /** Queues a task from the loop's own thread, without a wake-up. */
    void later(Runnable task) {
        mailbox.add(task);
    }

    /** Stops the loop. Callable from any thread. */
    void close() {
        isClosed = true;
        execute(() -> {});
    }

    /** Any thread. */
    boolean isClosed() {
        return isClosed;
    }

    @Override
    public void run() {
        try {
            while (!isClosed) {
                await(work());
            }
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
        } finally {
            end();
        }
    }

    /** One turn without waiting. Returns false if it was the last. */
    public boolean turn() {
        if (isClosed) {
            end();
            return false;
        }
        if (source != null) {
            source.poll(0);
        }
        var unused = work();
        return true;
    }

    private long work() {
        mail.drainPermits();
        for (Runnable task = mailbox.poll(); task != null; task = mailbox.poll()) {
            task.run();
        }
        return work.turn();
    }

    private void await(long waitMs) throws InterruptedException {
        long ms = mailbox.isEmpty() ? Math.max(0, waitMs) : 0;
        if (source == null) {
            var unused = mail.tryAcquire(ms, TimeUnit.MILLISECONDS);
        } else {
            source.poll(ms);
        }
    }

    private void end() {
        work.end();
        disconnect();
    }

    /** Connects if necessary. Throws {@link RequestFailedException} if the source's file cannot be used. */
    SourceClusterClient source() {
        if (source == null) {
            source = connector.get();
        }
        return source;
    }

    boolean isConnected() {
        return source != null;
    }

    /** The next connection reads the source's file again, which may have a new password. */
    void disconnect() {
        SourceClusterClient connected = source;
        source = null;
        if (connected != null) {
            connected.close();
        }
    }
}
