package io.lograft.broker.queue.runtime;

import io.lograft.broker.concurrent.EventLoop;
import io.lograft.broker.queue.redrive.RedriveOutcome;
import io.lograft.broker.queue.redrive.RedriveProcedure;
import io.lograft.broker.queue.redrive.RedriveStep;
import java.util.concurrent.CompletableFuture;

/**
 * Runs a redrive, which delivers a queue's dead-lettered records again, by carrying out the steps of a
 * {@link RedriveProcedure} one at a time.
 *
 * <p>Owned by: the event loop on which it runs.
 */
public record RedriveRunner(RedriveProcedure core, RedriveStepExecutor steps, EventLoop loop) {
    /** Starts the redrive. Callable from any thread. The future never fails. */
    public CompletableFuture<RedriveOutcome> begin() {
        CompletableFuture<RedriveOutcome> outcome = new CompletableFuture<>();
        loop.execute(() -> take(core.begin(), outcome));
        return outcome;
    }

    private void take(RedriveStep step, CompletableFuture<RedriveOutcome> outcome) {
        if (step instanceof RedriveStep.Finish finish) {
            outcome.complete(finish.outcome());
        } else {
            var unused = steps.run(step)
                    .thenAccept(event ->
                            loop.execute(() -> take(core.on(event, loop.clock().nowMs()), outcome)));
        }
    }
}
