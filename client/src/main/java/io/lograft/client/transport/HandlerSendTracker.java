package io.lograft.client.transport;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Tracks the records that an application produces while it handles a record of a queue or a group. The SDK waits
 * for these sends before it acknowledges or commits the handled record. Tracking is needed because a handler such as
 * {@code delivery -> producer.send(...)} silently discards the future of its send.
 *
 * <p>A tracker follows one thread at a time, and a send counts for all trackers that follow its thread. Thread-safe.
 */
public final class HandlerSendTracker implements AutoCloseable {
    /** The trackers that follow a thread, or have followed it since it last looked. Null if there are none. */
    private static final ThreadLocal<List<HandlerSendTracker>> FOLLOWERS = new ThreadLocal<>();

    private static final int PRUNE_AT_MIN = 64;

    /** Guarded by this tracker's lock, as is {@link #pruneAt}. */
    private final List<Send> sends = new ArrayList<>();
    /** The number of sends at which the settled ones are removed. */
    private int pruneAt = PRUNE_AT_MIN;
    /** Null while the tracker follows no thread. */
    private volatile Thread followed;

    private final long stagesWaitMs;

    /**
     * One send. The application may cancel or complete its future, so that one does not tell the outcome.
     *
     * @param outcome completes with null if the record is written, and otherwise with the failure
     * @param given the application's future
     */
    private record Send(CompletableFuture<Throwable> outcome, TrackedFuture<?> given) {
        boolean isSettled() {
            return outcome.isDone() && (outcome.join() == null || (given.hasFailureOfSend && given.isHandled()));
        }
    }

    /** A future that records whether the handler has got its result, and which stages depend on it. */
    private static final class TrackedFuture<T> extends CompletableFuture<T> {
        private final Queue<TrackedFuture<?>> dependents = new ConcurrentLinkedQueue<>();
        private volatile boolean isObserved;
        /** True if the send's own failure has completed this future, and not a cancellation or a timeout. */
        private volatile boolean hasFailureOfSend;

        @Override
        public <U> CompletableFuture<U> newIncompleteFuture() {
            TrackedFuture<U> dependent = new TrackedFuture<>();
            dependents.add(dependent);
            return dependent;
        }

        @Override
        public T join() {
            isObserved = true;
            return super.join();
        }

        @Override
        public T get() throws InterruptedException, ExecutionException {
            try {
                return super.get();
            } catch (ExecutionException failed) {
                isObserved = true;
                throw failed;
            }
        }

        @Override
        public T get(long timeout, TimeUnit unit) throws InterruptedException, ExecutionException, TimeoutException {
            try {
                return super.get(timeout, unit);
            } catch (ExecutionException failed) {
                isObserved = true;
                throw failed;
            }
        }

        /** Returns true if the handler has observed the failure, or recovered from it. */
        boolean isHandled() {
            Deque<TrackedFuture<?>> stages = new ArrayDeque<>();
            for (TrackedFuture<?> stage = this; stage != null; stage = stages.poll()) {
                if (stage.isObserved || stage.state() == State.SUCCESS) {
                    return true;
                }
                stages.addAll(stage.dependents);
            }
            return false;
        }

        /** Works like {@link #isHandled}, and gives the dependent stages this long to end. */
        boolean isHandledWithin(long waitMs) throws InterruptedException {
            long startNs = System.nanoTime();
            long waitNs = TimeUnit.MILLISECONDS.toNanos(waitMs);
            Deque<TrackedFuture<?>> stages = new ArrayDeque<>();
            for (TrackedFuture<?> stage = this; stage != null; stage = stages.poll()) {
                if (stage.isObserved || stage.succeedsWithin(waitNs - (System.nanoTime() - startNs))) {
                    return true;
                }
                stages.addAll(stage.dependents);
            }
            return false;
        }

        private boolean succeedsWithin(long waitNs) throws InterruptedException {
            try {
                super.get(waitNs, TimeUnit.NANOSECONDS);
                return true;
            } catch (ExecutionException | CancellationException | TimeoutException failed) {
                return false;
            }
        }
    }

    private HandlerSendTracker(long stagesWaitMs) {
        this.stagesWaitMs = stagesWaitMs;
    }

    /**
     * Creates a tracker that follows no thread yet.
     *
     * @param stagesWaitMs how long a wait gives the stages that depend on a failed send to recover from its failure
     */
    public static HandlerSendTracker create(long stagesWaitMs) {
        return new HandlerSendTracker(stagesWaitMs);
    }

    /** Collects the sends of this thread until it is closed. */
    public static HandlerSendTracker begin() {
        HandlerSendTracker begun = create(Long.MAX_VALUE);
        begun.followThisThread();
        return begun;
    }

    /** Collects the sends of this thread from now on, in place of any other thread's. */
    public void followThisThread() {
        if (followed != Thread.currentThread()) {
            List<HandlerSendTracker> followers = isTracking() ? FOLLOWERS.get() : new ArrayList<>(1);
            followed = Thread.currentThread();
            followers.add(this);
            FOLLOWERS.set(followers);
        }
    }

    /** Returns true if a tracker follows this thread. */
    public static boolean isTracking() {
        List<HandlerSendTracker> followers = FOLLOWERS.get();
        if (followers == null) {
            return false;
        }
        followers.removeIf(tracker -> tracker.followed != Thread.currentThread());
        return !followers.isEmpty();
    }

    /** Tracks a send, and returns the future for the application. If no tracker follows, returns the given one. */
    public static <T> CompletableFuture<T> track(CompletableFuture<T> sent) {
        if (!isTracking()) {
            return sent;
        }
        TrackedFuture<T> tracked = new TrackedFuture<>();
        CompletableFuture<Throwable> outcome = sent.handle((value, failure) -> {
            if (failure == null) {
                tracked.complete(value);
            } else {
                tracked.hasFailureOfSend = tracked.completeExceptionally(failure);
            }
            return failure;
        });
        Send send = new Send(outcome, tracked);
        FOLLOWERS.get().forEach(tracker -> tracker.add(send));
        return tracked;
    }

    private synchronized void add(Send send) {
        if (sends.size() >= pruneAt) {
            sends.removeIf(Send::isSettled);
            pruneAt = Math.max(PRUNE_AT_MIN, 2 * sends.size());
        }
        sends.add(send);
    }

    private synchronized List<Send> unsettled() {
        sends.removeIf(Send::isSettled);
        return List.copyOf(sends);
    }

    /** Waits until each send is written or has failed, and throws the first failure that the handler has not handled. */
    public void await() throws InterruptedException, ExecutionException {
        for (Send send : unsettled()) {
            Throwable failure = send.outcome().get();
            if (failure != null
                    && !(send.given().hasFailureOfSend && send.given().isHandledWithin(stagesWaitMs))) {
                throw new ExecutionException(failure);
            }
            send.given().isObserved = true; // No later wait has to look at this send again.
        }
    }

    /** Works like {@link #await}, and leaves an interrupt for later. Each send ends within its delivery timeout. */
    public void awaitUninterruptibly() throws ExecutionException {
        boolean isInterrupted = false;
        try {
            while (true) {
                try {
                    await();
                    return;
                } catch (InterruptedException e) {
                    isInterrupted = true;
                }
            }
        } finally {
            if (isInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /** Returns true if each send is written, or the handler has handled its failure. */
    public boolean isSettled() {
        return unsettled().isEmpty();
    }

    /** Returns true if each send is written or has failed. */
    public synchronized boolean isDone() {
        return sends.stream().allMatch(send -> send.outcome().isDone());
    }

    /** Returns a future that completes when each send so far is written or has failed. */
    public CompletableFuture<Void> ended() {
        return CompletableFuture.allOf(unsettled().stream().map(Send::outcome).toArray(CompletableFuture<?>[]::new));
    }

    /** Collects no more sends. Any thread may call it. */
    @Override
    public void close() {
        followed = null;
        if (!isTracking()) {
            FOLLOWERS.remove();
        }
    }
}
