package io.lograft.broker.concurrent;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/**
 * Runs an {@link EventLoop} on a network thread. A message that arrives there reaches the loop without waking a thread,
 * and so does the loop's answer on its way out. The loop and the sockets take turns. Safe for use by several threads.
 */
final class SharedThread implements AutoCloseable {
    /** After so long, a turn begins no further task. */
    static final long TURN_MS = 10;

    private final ScheduledExecutorService thread;
    private final Consumer<Throwable> fatalHandler;
    private final EventLoop loop;
    private final Runnable turn = this::turn;
    /** Those that no turn has served yet. While there is any, exactly one turn is due or running, until the end. */
    private final AtomicInteger wakeUps = new AtomicInteger();

    private final CountDownLatch ended = new CountDownLatch(1);
    // Owned by the thread.
    private Future<?> alarm;
    private long alarmMs = Long.MAX_VALUE;

    /** The thread must run until this is closed. */
    SharedThread(String name, Clock clock, int tasksMax, ScheduledExecutorService thread, Consumer<Throwable> fatal) {
        this.thread = thread;
        this.fatalHandler = fatal;
        this.loop = new EventLoop(name, clock, new BoundedMailbox(tasksMax), this::wake);
    }

    EventLoop loop() {
        return loop;
    }

    private void wake() {
        if (wakeUps.getAndIncrement() == 0) {
            thread.execute(turn);
        }
    }

    private void turn() {
        int served = wakeUps.get();
        long waitMs;
        try {
            waitMs = loop.runFor(TURN_MS);
        } catch (Throwable broken) {
            end();
            fatalHandler.accept(broken);
            return;
        }
        if (loop.isDone()) {
            end();
        } else if (waitMs == 0 || wakeUps.addAndGet(-served) > 0) {
            // Netty reads its sockets before a task that is scheduled, but not before one that is executed.
            thread.schedule(turn, 0, TimeUnit.MILLISECONDS);
        } else {
            setAlarm(waitMs);
        }
    }

    private void setAlarm(long waitMs) {
        long dueMs = loop.clock().nowMs() + waitMs;
        if (dueMs < alarmMs) {
            cancelAlarm();
            alarmMs = dueMs;
            alarm = thread.schedule(this::ring, waitMs, TimeUnit.MILLISECONDS);
        }
    }

    private void cancelAlarm() {
        if (alarm != null) {
            alarm.cancel(false);
        }
    }

    private void ring() {
        alarm = null;
        alarmMs = Long.MAX_VALUE;
        wake();
    }

    private void end() {
        loop.close();
        cancelAlarm();
        ended.countDown();
    }

    /** Lets the tasks that wait be done, for up to five seconds. The thread goes on with its other work. */
    @Override
    public void close() {
        loop.close();
        wake();
        try {
            var unused = ended.await(5, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
