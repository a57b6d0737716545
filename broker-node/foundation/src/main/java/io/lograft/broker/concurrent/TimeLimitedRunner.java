package io.lograft.broker.concurrent;

import io.lograft.model.FutureErrors;
import java.time.Duration;
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Puts a timeout on third-party code that may hang, so that a process's shutdown always finishes. Stateless. */
public final class TimeLimitedRunner {
    private TimeLimitedRunner() {}

    /** A task that may take long. */
    public interface Work {
        void run() throws Exception;
    }

    /**
     * Runs the work on a new thread, and waits until it finishes, fails or times out. A thread that times out is
     * abandoned. Returns empty on success, and otherwise the failure or the thread's stack trace. Any thread.
     */
    public static Optional<String> within(Duration limit, Work work) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        Thread worker = Thread.ofPlatform().name("within-limit").daemon(true).start(() -> {
            try {
                work.run();
                done.complete(null);
            } catch (Throwable failed) { // Any failure goes to the waiting caller.
                done.completeExceptionally(failed);
            }
        });
        try {
            done.get(limit.toMillis(), TimeUnit.MILLISECONDS);
            return Optional.empty();
        } catch (TimeoutException late) {
            return Optional.of("not done after " + limit.toMillis() + " ms, and abandoned; it is at "
                    + Arrays.toString(worker.getStackTrace()));
        } catch (ExecutionException failed) {
            return Optional.of("failed: " + FutureErrors.unwrap(failed));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Optional.of("abandoned, because the waiting thread was interrupted");
        }
    }
}
