package io.lograft.broker.concurrent;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * A periodic task that is skipped while its previous run has not ended, so that runs do not pile up behind a hung disk.
 * Only one thread at a time may trigger it.
 */
public final class NonOverlappingTask implements Runnable {
    private final Supplier<CompletableFuture<?>> start;
    private CompletableFuture<?> last = CompletableFuture.completedFuture(null);

    /** The work reports its own failures. */
    public NonOverlappingTask(Supplier<CompletableFuture<?>> start) {
        this.start = start;
    }

    /** Runs the task on these threads, which get what it throws. */
    public static NonOverlappingTask on(Executor threads, Runnable task) {
        return new NonOverlappingTask(() -> {
            CompletableFuture<Void> ended = new CompletableFuture<>();
            threads.execute(() -> {
                task.run();
                ended.complete(null);
            });
            return ended;
        });
    }

    @Override
    public void run() {
        if (last.isDone()) {
            last = start.get();
        }
    }
}
