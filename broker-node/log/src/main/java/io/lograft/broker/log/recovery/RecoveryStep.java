package io.lograft.broker.log.recovery;

import io.lograft.broker.log.CorruptLogException;
import io.lograft.broker.log.SegmentDamage;
import io.lograft.broker.log.SegmentSurvey;
import io.lograft.broker.log.state.EpochHistory;
import java.io.IOException;
import java.util.Optional;

/** One step of a {@link RecoveryPlan}. A segment is named by its base offset. */
sealed interface RecoveryStep {

    /**
     * Leaves all files as they are, because the replica is lost. It is the only step of its plan.
     *
     * @param readFailure present if the cause is a read error, which may pass
     */
    record Refuse(String file, long position, long offset, String reason, Optional<IOException> readFailure)
            implements RecoveryStep {

        IOException exception() {
            return readFailure.orElseGet(() -> new CorruptLogException(file, position, offset, reason));
        }
    }

    /** Writes the batches in the journal back into their segments. */
    record ReplayJournal(long sizeBytes) implements RecoveryStep {}

    /** Finishes an interrupted swap, deletion or start-over, and deletes leftover files. */
    record FinishInterrupted() implements RecoveryStep {}

    /** Archives the segments from an offset on, and then accepts that the records from there on may be lost. */
    record GiveUp(long offset) implements RecoveryStep {}

    /** Creates an empty file for a missing segment, so that its offsets stay in the log. */
    record RecreateSegment(long segment) implements RecoveryStep {}

    /** Opens a segment as its side files describe it. */
    record OpenSegment(SegmentSurvey found) implements RecoveryStep {}

    /** Opens a segment with new indexes for the batches that the survey has verified. */
    record RebuildIndexes(SegmentSurvey found) implements RecoveryStep {}

    /** Keeps the offsets of damaged records, so that another copy can fill them. */
    record RecordDamage(long segment, SegmentDamage damage) implements RecoveryStep {}

    /** Gives an intact batch its leader epoch back. */
    record RewriteEpoch(long segment, long position, long offset, int statedEpoch, int epoch) implements RecoveryStep {}

    /**
     * Cuts a segment file.
     *
     * @param offset where the segment ends afterwards
     * @param intactEnd the offset after the last intact batch that leaves the log; not above {@code offset} if none does
     */
    record Cut(long segment, long position, long sizeBytes, long offset, long intactEnd, String reason)
            implements RecoveryStep {}

    /** Deletes a segment that follows a cut. */
    record DeleteSegment(long segment) implements RecoveryStep {}

    /** Makes everything above the recovery point durable, and whatever the earlier steps have changed. */
    record Flush(long recoveryPoint) implements RecoveryStep {}

    /** Empties a log that ends below its start. The unflushed records there are lost, and their offsets are not reused. */
    record StartOver(long endOffset, long startOffset) implements RecoveryStep {}

    /** Replaces {@code leader-epoch-checkpoint}. */
    record WriteHistory(EpochHistory epochs) implements RecoveryStep {}
}
