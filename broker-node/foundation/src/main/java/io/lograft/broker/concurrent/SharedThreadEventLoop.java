package io.lograft.broker.concurrent;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/**
 * Runs an {@link EventLoop} without a dedicated thread, in short turns on the network threads
 * ({@link EventLoopCarrierThread}). Turns never overlap, and each sees all writes of the previous one. Thread-safe.
 */
final class SharedThreadEventLoop implements AutoCloseable {
    private final EventLoopThreadBalancer scheduler;
    private final Consumer<Throwable> fatalHandler;
    private final EventLoop loop;
    private final int number;

    /**
     * The wake-ups that no turn has served yet. While there are any, exactly one turn is scheduled or running, until
     * the loop ends.
     */
    private final AtomicInteger wakeUps = new AtomicInteger();

    private final CountDownLatch ended = new CountDownLatch(1);
    private volatile boolean needsAlarm = true;

    // Owned by the turn.
    private Future<?> alarm;
    private long alarmMs;

    SharedThreadEventLoop(
            String name, Clock clock, BoundedMailbox mailbox, EventLoopThreadBalancer scheduler, int number) {
        this.scheduler = scheduler;
        this.fatalHandler = scheduler.fatalHandler();
        this.number = number;
        this.loop = new EventLoop(name, clock, mailbox, this::wake);
    }

    EventLoop loop() {
        return loop;
    }

    private void wake() {
        scheduler.reviewIfDue();
        if (wakeUps.getAndIncrement() == 0) {
            scheduler.threadFor(number).add(this);
        }
    }

    void turn(EventLoopCarrierThread thread) {
        int served = wakeUps.get();
        long waitMs;
        try {
            waitMs = loop.runFor(EventLoopCarrierThread.TURN_MS, thread::atEndOfPass);
        } catch (Throwable broken) {
            end(thread);
            fatalHandler.accept(broken);
            return;
        }
        if (loop.isDone()) {
            end(thread);
            return;
        }
        if (waitMs > 0) {
            setAlarm(thread, waitMs);
        }
        // Once no wake-up is left, another thread may begin the next turn.
        if (waitMs == 0 || wakeUps.addAndGet(-served) > 0) {
            scheduler.reviewIfDue();
            scheduler.threadFor(number).add(this);
        }
    }

    private void setAlarm(EventLoopCarrierThread thread, long waitMs) {
        long dueMs = loop.clock().nowMs() + waitMs;
        if (needsAlarm || dueMs < alarmMs) {
            cancelAlarm();
            needsAlarm = false;
            alarmMs = dueMs;
            alarm = thread.schedule(waitMs, this::wakeForTimers);
        }
    }

    private void cancelAlarm() {
        if (alarm != null) {
            alarm.cancel(false);
        }
    }

    /** Wakes the loop to run its due timers and set a new alarm. */
    void wakeForTimers() {
        needsAlarm = true;
        wake();
    }

    private void end(EventLoopCarrierThread thread) {
        loop.close();
        cancelAlarm();
        thread.atEndOfPass(ended::countDown);
    }

    /** Waits up to five seconds for the queued tasks. The threads continue with their other work. */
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
