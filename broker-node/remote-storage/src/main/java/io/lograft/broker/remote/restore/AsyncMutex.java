package io.lograft.broker.remote.restore;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;

/** Runs asynchronous tasks one at a time, in the order of the calls, without blocking a thread. Thread-safe. */
final class AsyncMutex {
    private final AtomicReference<CompletableFuture<Void>> lastEnd =
            new AtomicReference<>(CompletableFuture.completedFuture(null));

    /** Starts the task once all earlier ones have succeeded or failed, and returns its result. */
    <T> CompletableFuture<T> run(Supplier<CompletableFuture<T>> task) {
        CompletableFuture<Void> end = new CompletableFuture<>();
        return lastEnd.getAndSet(end)
                .thenCompose(turn -> task.get())
                .whenComplete((result, failure) -> end.complete(null));
    }
}
