package io.lograft.broker.queue.redrive;

import java.util.Optional;

/**
 * What one call of a redrive has done. The counts hold also after a failure.
 *
 * @param resume empty if the redrive is complete, or is of chosen letters
 * @param offered letters whose record is ready again
 * @param skipped letters whose record is gone, or is unfinished
 * @param postponed letters whose topic is deleted, but can be restored
 */
public record RedriveOutcome(
        Optional<RedriveEvent.Failed> failure,
        Optional<RedriveCursor> resume,
        long offered,
        long skipped,
        long postponed) {}
