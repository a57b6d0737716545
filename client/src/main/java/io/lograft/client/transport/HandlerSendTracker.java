package io.lograft.client.transport;

import java.util.ArrayDeque;
import java.util.Deque;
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
 * {@code delivery -> producer.send(...)} silently discards the future of its send. Owned by: the handler's thread.
 */
public final class HandlerSendTracker implements AutoCloseable {
    private static final ThreadLocal<HandlerSendTracker> CURRENT = new ThreadLocal<>();

    private final Deque<TrackedFuture<?>> sends = new ArrayDeque<>();

    /** A future that records whether the handler has waited for it, and which stages depend on it. */
    private static final class TrackedFuture<T> extends CompletableFuture<T> {
        private final Queue<TrackedFuture<?>> dependents = new ConcurrentLinkedQueue<>();
        private volatile boolean isObserved;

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
            isObserved = true;
            return super.get();
        }

        @Override
        public T get(long timeout, TimeUnit unit) throws InterruptedException, ExecutionException, TimeoutException {
            isObserved = true;
            return super.get(timeout, unit);
        }

        /**
         * Waits for completion. Returns false for a failure that the handler has neither observed nor recovered from.
         */
        boolean succeedsOrIsHandled() throws InterruptedException {
            Deque<TrackedFuture<?>> stages = new ArrayDeque<>();
            for (TrackedFuture<?> stage = this; stage != null; stage = stages.poll()) {
                if (stage.isObserved || stage.succeeds()) {
                    return true;
                }
                stages.addAll(stage.dependents);
            }
            return false;
        }

        private boolean succeeds() throws InterruptedException {
            try {
                super.get();
                return true;
            } catch (ExecutionException | CancellationException failed) {
                return false;
            }
        }

        boolean isSettled() {
            return isObserved || (isDone() && !isCompletedExceptionally());
        }
    }

    private HandlerSendTracker() {}

    /** Collects the sends of this thread until it is closed. */
    public static HandlerSendTracker begin() {
        HandlerSendTracker begun = new HandlerSendTracker();
        CURRENT.set(begun);
        return begun;
    }

    /** Tracks a send, and returns the future for the application. Outside a handler, returns the given one. */
    public static <T> CompletableFuture<T> track(CompletableFuture<T> sent) {
        HandlerSendTracker current = CURRENT.get();
        if (current == null) {
            return sent;
        }
        while (!current.sends.isEmpty() && current.sends.getFirst().isSettled()) {
            current.sends.removeFirst();
        }
        TrackedFuture<T> tracked = new TrackedFuture<>();
        var unused = sent.handle(
                (value, failure) -> failure == null ? tracked.complete(value) : tracked.completeExceptionally(failure));
        current.sends.addLast(tracked);
        return tracked;
    }

    /** Waits for the sends that the handler has not waited for itself, and throws the first unhandled failure. */
    public void await() throws InterruptedException, ExecutionException {
        for (TrackedFuture<?> send : sends) {
            if (!send.succeedsOrIsHandled()) {
                send.get();
            }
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

    /** Returns true if each send is written, or the handler has waited for it. */
    public boolean isSettled() {
        return sends.isEmpty() || sends.stream().allMatch(TrackedFuture::isSettled);
    }

    /** Returns true if each send is written or has failed. */
    public boolean isDone() {
        return sends.stream().allMatch(TrackedFuture::isDone);
    }

    @Override
    public void close() {
        CURRENT.remove();
    }
}
