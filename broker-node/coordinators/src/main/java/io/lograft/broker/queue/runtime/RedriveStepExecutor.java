package io.lograft.broker.queue.runtime;

import io.lograft.broker.queue.redrive.RedriveEvent;
import io.lograft.broker.queue.redrive.RedriveStep;
import java.util.concurrent.CompletableFuture;

/**
 * Carries out the steps of one queue's redrive, which offers dead-lettered records to the queue's workers again. The
 * returned futures never fail.
 */
public interface RedriveStepExecutor {
    CompletableFuture<RedriveEvent> run(RedriveStep step);
}
