package io.lograft.broker.queue.redrive;

import io.lograft.model.Failure;
import java.util.Optional;

/**
 * The result of one call of a redrive, which delivers a queue's dead-lettered records again. The counts are valid even
 * after a failure.
 *
 * @param resume where the next call continues; empty if the redrive is complete, or covers only selected records
 * @param offered the dead letters whose original record is ready for delivery again
 * @param skipped the dead letters whose original record is gone, or is still unfinished in the queue
 * @param postponed the dead letters whose source topic is deleted, but can be restored
 */
public record RedriveOutcome(
        Optional<Failure> failure, Optional<RedriveCursor> resume, long offered, long skipped, long postponed) {}
