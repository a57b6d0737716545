package io.lograft.broker.host;

import io.lograft.model.FutureErrors;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * A file operation that runs on an executor and may fail with an {@code IOException}. Any other exception is a broken
 * invariant, and ends the process.
 */
@FunctionalInterface
interface FileIoTask<T> {
    T run() throws IOException;

    /** Work without a result. */
    @FunctionalInterface
    interface Step {
        void run() throws IOException;
    }

    static <T> CompletableFuture<T> supply(Executor thread, FileIoTask<T> work) {
        CompletableFuture<T> outcome = new CompletableFuture<>();
        thread.execute(() -> {
            try {
                outcome.complete(work.run());
            } catch (IOException failed) {
                outcome.completeExceptionally(failed);
            }
        });
        return outcome;
    }

    static CompletableFuture<Void> execute(Executor thread, Step step) {
        return supply(thread, () -> {
            step.run();
            return null;
        });
    }

    /** Hands an outcome to another thread, outside the future, which would swallow the exception of a callback. */
    static <T> void then(
            CompletableFuture<T> outcome, Executor thread, Consumer<T> done, Consumer<IOException> failed) {
        outcome.whenComplete((result, failure) -> thread.execute(() -> {
            Throwable cause = FutureErrors.unwrap(failure);
            switch (cause) {
                case null -> done.accept(result);
                case IOException ofFiles -> failed.accept(ofFiles);
                default -> throw new IllegalStateException(cause);
            }
        }));
    }

    /** Runs a callback on the given thread after a future that is not expected to fail. */
    static void then(CompletableFuture<?> outcome, Executor thread, Runnable done) {
        then(outcome, thread, result -> done.run(), failed -> {
            throw new UncheckedIOException(failed);
        });
    }
}
