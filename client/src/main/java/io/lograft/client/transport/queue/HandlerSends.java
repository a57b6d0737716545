package io.lograft.client.transport.queue;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * The records that a queue's handler sends. Java drops the future of {@code delivery -> producer.send(...)}, so the
 * worker finds it here. Owned by: the handler's thread.
 */
public final class HandlerSends implements AutoCloseable {
    private static final ThreadLocal<HandlerSends> CURRENT = new ThreadLocal<>();

    private final Deque<Noted<?>> sends = new ArrayDeque<>();

    /** Knows whether the handler has asked for its outcome. */
    private static final class Noted<T> extends CompletableFuture<T> {
        private volatile boolean isObserved;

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

        boolean isSettled() {
            return isObserved || (isDone() && !isCompletedExceptionally());
        }
    }

    private HandlerSends() {}

    /** Collects the sends of this thread until it is closed. */
    public static HandlerSends begin() {
        HandlerSends begun = new HandlerSends();
        CURRENT.set(begun);
        return begun;
    }

    /** Returns the future for the application, which is the given one outside a handler. */
    public static <T> CompletableFuture<T> note(CompletableFuture<T> sent) {
        HandlerSends current = CURRENT.get();
        if (current == null) {
            return sent;
        }
        while (!current.sends.isEmpty() && current.sends.getFirst().isSettled()) {
            current.sends.removeFirst();
        }
        Noted<T> noted = new Noted<>();
        var unused = sent.handle(
                (value, failure) -> failure == null ? noted.complete(value) : noted.completeExceptionally(failure));
        current.sends.addLast(noted);
        return noted;
    }

    /** Waits for the sends that the handler has not waited for itself, and throws the first failure among them. */
    public void await() throws InterruptedException, ExecutionException {
        for (Noted<?> send : sends) {
            if (!send.isSettled()) {
                send.get();
            }
        }
    }

    @Override
    public void close() {
        CURRENT.remove();
    }
}
