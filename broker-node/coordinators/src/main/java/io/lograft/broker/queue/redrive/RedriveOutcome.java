package io.lograft.broker.queue.redrive;

import java.util.Optional;

/**
 * The result of one call of a dead-letter redrive. The counts are valid even after a failure.
 *
 * @param resume empty if the redrive is complete, or is selective
 * @param offered dead letters whose record is ready again
 * @param skipped dead letters whose record is gone, or is unfinished
 * @param postponed dead letters whose topic is deleted, but can be restored
 */
public record RedriveOutcome(
        Optional<RedriveEvent.Failed> failure,
        Optional<RedriveCursor> resume,
        long offered,
        long skipped,
        long postponed) {}
