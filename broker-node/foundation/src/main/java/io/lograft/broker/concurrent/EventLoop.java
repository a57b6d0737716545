package io.lograft.broker.concurrent;

import io.lograft.broker.invariant.Check;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * An event loop, which runs submitted tasks and timers one at a time. Objects that belong to a loop need no locks. A
 * loop has a thread of its own, or is a {@link SharedThreadEventLoop}.
 *
 * <p>Tasks must not block on network, fsync or another loop. A task that throws means that one of our invariants is
 * broken: the loop gives the throwable to the fatal handler, which is expected to end the process, and stops.
 *
 * <p>Those tasks are plain {@code Runnable}s. A procedure that waits for several things in a row is a {@link Task}. Only a loop that carries neither records nor
 * heartbeats may {@linkplain #allowTasks allow} those.
 */
public final class EventLoop implements Executor, AutoCloseable {
    private static final long IDLE_WAIT_MS = 1_000;
    private static final int SWEEP_COUNT_MIN = 1_024;

    private final String name;
    private final Clock clock;
    private final BoundedMailbox mailbox;
    private final Runnable workArrived;
    private final AtomicLong steps = new AtomicLong();
    /** Null for a loop that others run. */
    private Thread ownThread;
    /**
     * The dedicated thread, if any. Otherwise the caller of {@link #runBatch} during that call, and null outside it.
     */
    private Thread thread;
    // Owned by the loop's thread.
    private final PriorityQueue<Timer> timers = new PriorityQueue<>(Timer.ORDER);
    private final List<Runnable> afterBatch = new ArrayList<>();
    /** Out of the mailbox, and not run yet. */
    private ArrayDeque<Runnable> taken = new ArrayDeque<>();

    private Executor output = Runnable::run;
    private long timerCount;
    /** Null unless {@link #whileBusy} has named one. */
    private Runnable urgent;

    private long urgentPeriodMs;
    /** When the batch began, or the urgent work last ran within it. */
    private long busySinceMs;
    /** Cancelled timers are purged at this queue length, because clients control how far in the future some are due. */
    private int sweepAtCount = SWEEP_COUNT_MIN;

    private boolean allowsTasks;
    private boolean areTasksStopped;

    /** The tasks that have begun and not ended. */
    private final Set<Task> begunTasks = new LinkedHashSet<>();

    /**
     * Starts the loop.
     *
     * @param tasksMax how many tasks from outside may wait ({@link #tryExecute})
     */
    public EventLoop(String name, Clock clock, int tasksMax, Consumer<Throwable> fatalHandler) {
        this(name, clock, new BoundedMailbox(tasksMax), () -> {});
        ownThread = Thread.ofPlatform().name(name).daemon(true).unstarted(() -> run(fatalHandler));
        thread = ownThread;
        thread.start();
    }

    EventLoop(String name, Clock clock, BoundedMailbox mailbox, Runnable workArrived) {
        this.name = name;
        this.clock = clock;
        this.mailbox = mailbox;
        this.workArrived = workArrived;
    }

    /** A loop for virtual time, which does nothing until {@link #runBatch} is called. */
    public static EventLoop withoutThread(String name, Clock clock, Runnable workArrived) {
        return new EventLoop(name, clock, new BoundedMailbox(Integer.MAX_VALUE), workArrived);
    }

    /** Runs the waiting tasks and due timers of a loop without a thread; returns the time until it has to run again. */
    public long runBatch() {
        return runFor(Integer.MAX_VALUE, Runnable::run);
    }

    /** Runs a batch like {@link #runBatch}, but stops after {@code msMax}. The remaining tasks form the next batch. */
    long runFor(long msMax, Executor outputOfBatch) {
        output = outputOfBatch;
        thread = Thread.currentThread();
        try {
            boolean isRest = !taken.isEmpty();
            if (!isRest) {
                taken = mailbox.exchange(taken);
            }
            busySinceMs = clock.nowMs();
            long endMs = busySinceMs + msMax;
            for (Runnable task = taken.poll(); task != null; task = clock.nowMs() < endMs ? taken.poll() : null) {
                task.run();
                checkIn();
            }
            endBatch();
            return isRest || !taken.isEmpty() ? 0 : waitMs();
        } finally {
            thread = null;
        }
    }

    /** Returns whether the loop is closed and has run all its tasks. Only the loop's thread may call this. */
    boolean isDone() {
        return taken.isEmpty() && mailbox.isClosedAndEmpty();
    }

    public Clock clock() {
        return clock;
    }

    /** Returns whether the caller runs on the loop's thread, or is one of its {@link Task}s. */
    public boolean isInLoop() {
        return Thread.currentThread() == thread || (allowsTasks && Task.isRunningOn(this));
    }

    /** Lets {@link Task}s run on this new loop, which then waits while one of them runs. Returns this loop. */
    public EventLoop allowTasks() {
        allowsTasks = true;
        return this;
    }

    boolean allowsTasks() {
        return allowsTasks;
    }

    /** Returns false if the loop has ended, so that the task must not begin. */
    boolean register(Task task) {
        return !areTasksStopped && begunTasks.add(task);
    }

    void unregister(Task task) {
        begunTasks.remove(task);
    }

    private void stopTasks() {
        areTasksStopped = true;
        List.copyOf(begunTasks).forEach(Task::stop);
    }

    /** Sends new work from outside; false when the mailbox is full or the loop is closed. Any thread. */
    public boolean tryExecute(Runnable task) {
        boolean isTaken = mailbox.offer(task);
        workArrived.run();
        return isTaken;
    }

    /**
     * Sends a task that follows from work already accepted; never refused for lack of room. After {@link #close} it is
     * dropped. Any thread.
     */
    @Override
    public void execute(Runnable task) {
        mailbox.put(task);
        workArrived.run();
    }

    /**
     * Registers work that is done after each batch of tasks, before the loop waits again: for output that is collected
     * during a batch and sent once. Any thread; counts from the next batch on.
     */
    public void afterEachBatch(Runnable work) {
        execute(() -> afterBatch.add(work));
    }

    /**
     * Runs a task that sends collected output, once the other loops that are due on this thread have added theirs. It may
     * run at once, and on any thread. For the work of {@link #afterEachBatch}.
     */
    public void sendTogether(Runnable flush) {
        output.execute(flush);
    }

    /**
     * Registers work that cannot wait for the end of a long batch, as timers do. It runs each time a batch has gone on for
     * another period, between two tasks or at a {@link #checkIn}. So it does not run on a loop that is stuck. Any thread.
     */
    public void whileBusy(long periodMs, Runnable work) {
        execute(() -> {
            Check.that(urgent == null, name + " has urgent work already");
            urgentPeriodMs = periodMs;
            urgent = work;
        });
    }

    /** Lets the work of {@link #whileBusy} run now if it is due. A long task calls this between its steps. */
    public void checkIn() {
        countStep();
        if (urgent != null && clock.nowMs() - busySinceMs >= urgentPeriodMs) {
            busySinceMs = clock.nowMs();
            urgent.run();
        }
    }

    /** Rises with each task, timer and {@link #checkIn}, which tells a busy loop from a stalled one. Any thread. */
    public long stepCount() {
        return steps.getOpaque();
    }

    private void countStep() {
        steps.setOpaque(steps.getPlain() + 1);
    }

    /** Runs a task once, after at least {@code delayMs}. Any thread. */
    public Timer schedule(long delayMs, Runnable task) {
        Timer timer = new Timer(clock.nowMs() + Math.max(0, delayMs), task);
        if (isInLoop()) {
            add(timer);
        } else {
            execute(() -> add(timer));
        }
        return timer;
    }

    /** Returns a future that completes on the loop after at least this time. Any thread. */
    public CompletableFuture<Void> delay(long ms) {
        CompletableFuture<Void> over = new CompletableFuture<>();
        schedule(ms, () -> over.complete(null));
        return over;
    }

    /** Runs a task again and again, {@code periodMs} after its last end. Any thread. */
    public Timer scheduleEvery(long periodMs, Runnable task) {
        Timer timer = new Timer(clock.nowMs() + periodMs, task);
        timer.periodMs = Math.max(1, periodMs);
        if (isInLoop()) {
            add(timer);
        } else {
            execute(() -> add(timer));
        }
        return timer;
    }

    private void add(Timer timer) {
        timer.sequence = timerCount++;
        timers.add(timer);
        if (timers.size() >= sweepAtCount) {
            timers.removeIf(waiting -> waiting.task == null);
            sweepAtCount = Math.max(SWEEP_COUNT_MIN, 2 * timers.size());
        }
    }

    private void run(Consumer<Throwable> fatalHandler) {
        try {
            while (true) {
                taken = mailbox.exchange(taken, waitMs());
                if (isDone()) {
                    return;
                }
                busySinceMs = clock.nowMs();
                for (Runnable task = taken.poll(); task != null; task = taken.poll()) {
                    task.run();
                    checkIn();
                }
                endBatch();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (Throwable broken) {
            mailbox.close();
            fatalHandler.accept(broken);
        } finally {
            stopTasks();
        }
    }

    private void endBatch() {
        runTimers();
        for (int i = 0; i < afterBatch.size(); i++) {
            afterBatch.get(i).run();
        }
    }

    private long waitMs() {
        Timer next = timers.peek();
        return next == null ? IDLE_WAIT_MS : Math.clamp(next.dueMs - clock.nowMs(), 0, IDLE_WAIT_MS);
    }

    private void runTimers() {
        long nowMs = clock.nowMs();
        for (Timer timer = timers.peek(); timer != null && timer.dueMs <= nowMs; timer = timers.peek()) {
            timers.poll();
            Runnable task = timer.task;
            if (task == null) {
                continue;
            }
            task.run();
            countStep();
            if (timer.periodMs > 0 && timer.task != null) {
                timer.dueMs = clock.nowMs() + timer.periodMs;
                add(timer);
            }
        }
    }

    /**
     * Runs the work in the mailbox, stops the {@link Task}s that wait, and ends the thread. Waits up to five seconds
     * for that, unless called on the loop.
     */
    @Override
    public void close() {
        if (allowsTasks && ownThread == null) {
            Executor betweenTasks = isInLoop() ? this : Runnable::run;
            betweenTasks.execute(this::stopTasks);
        }
        mailbox.close();
        if (ownThread == null || isInLoop()) {
            return;
        }
        try {
            ownThread.join(5_000);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public String toString() {
        return name;
    }

    /** A task that waits for its time. */
    public static final class Timer {
        private static final Comparator<Timer> ORDER =
                Comparator.<Timer>comparingLong(t -> t.dueMs).thenComparingLong(t -> t.sequence);

        /** Null once cancelled: the timer stays in the queue for a while, and must keep nothing alive. */
        private volatile Runnable task;

        private long dueMs;
        private long periodMs;
        private long sequence;

        private Timer(long dueMs, Runnable task) {
            this.dueMs = dueMs;
            this.task = task;
        }

        /** The task does not run any more, unless it is running now. Any thread. */
        public void cancel() {
            task = null;
        }
    }
}
