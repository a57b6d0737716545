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

    private final Deque<Send> sends = new ArrayDeque<>();
    /** The tracker of the handler that has called this one's; null if there is none. */
    private final HandlerSendTracker outer = CURRENT.get();

    /**
     * One send. The application may cancel or complete its future, so that one does not tell the outcome.
     *
     * @param outcome completes with null if the record is written, and otherwise with the failure
     * @param given the application's future
     */
    private record Send(CompletableFuture<Throwable> outcome, TrackedFuture<?> given) {
        boolean isSettled() {
            return outcome.isDone() && (outcome.join() == null || (given.hasFailureOfSend && given.isObserved));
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

        /** Waits for the dependent stages. Returns true if the handler has observed the failure, or recovered from it. */
        boolean isHandled() throws InterruptedException {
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
    }

    private HandlerSendTracker() {}

    /** Collects the sends of this thread until it is closed. */
    public static HandlerSendTracker begin() {
        HandlerSendTracker begun = new HandlerSendTracker();
        CURRENT.set(begun);
        return begun;
    }

    /** Returns true if this thread runs a handler. */
    public static boolean isTracking() {
        return CURRENT.get() != null;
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
        CompletableFuture<Throwable> outcome = sent.handle((value, failure) -> {
            if (failure == null) {
                tracked.complete(value);
            } else {
                tracked.hasFailureOfSend = tracked.completeExceptionally(failure);
            }
            return failure;
        });
        current.sends.addLast(new Send(outcome, tracked));
        return tracked;
    }

    /** Waits until each send is written or has failed, and throws the first failure that the handler has not handled. */
    public void await() throws InterruptedException, ExecutionException {
        for (Send send : sends) {
            Throwable failure = send.outcome().get();
            if (failure != null
                    && !(send.given().hasFailureOfSend && send.given().isHandled())) {
                throw new ExecutionException(failure);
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

    /** Returns true if each send is written, or the handler has seen its failure. */
    public boolean isSettled() {
        return sends.isEmpty() || sends.stream().allMatch(Send::isSettled);
    }

    /** Returns true if each send is written or has failed. */
    public boolean isDone() {
        return sends.stream().allMatch(send -> send.outcome().isDone());
    }

    @Override
    public void close() {
        if (outer == null) {
            CURRENT.remove();
        } else {
            CURRENT.set(outer);
        }
    }
}
