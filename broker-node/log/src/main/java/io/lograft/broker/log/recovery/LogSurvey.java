package io.lograft.broker.log.recovery;

import io.lograft.broker.log.SegmentSurvey;
import io.lograft.broker.log.SegmentSurveyor;
import io.lograft.broker.log.SideFiles;
import io.lograft.broker.log.state.EpochHistory;
import io.lograft.broker.log.state.SegmentSummary;
import java.util.List;

/**
 * Everything that a recovery knows about one log before it changes a file.
 *
 * @param segments the segment files that exist, ascending
 */
record LogSurvey(
        String folder, RecoveryBounds bounds, SideFiles files, JournalSurvey journal, List<SegmentSurvey> segments) {

    String pathOf(long baseOffset) {
        return SegmentSurveyor.pathOf(folder, baseOffset);
    }

    /** Returns true if the files of a clean shutdown confirm the checkpointed log end, and agree on its leader epoch. */
    boolean hasCleanEnd() {
        SegmentSummary last = files.summaries().get(bounds.durableEnd());
        return bounds.isClean()
                && last != null
                && files.snapshots().last() == bounds.durableEnd()
                && files.history().orElse(EpochHistory.EMPTY).lastEpoch() == last.lastEpoch();
    }

    /**
     * Returns true if the record at this offset was flushed or committed, so that no crash explains its damage. A
     * snapshot at the end of its segment proves a flush too, unless it may be a leftover of a truncation.
     *
     * @param nextBase where the next segment begins; Long.MAX_VALUE for the last one
     */
    boolean wasDurable(long offset, long nextBase) {
        return bounds.isTrustedBelow(nextBase)
                || offset < bounds.durableEnd()
                || (nextBase <= bounds.truncationPoint() && files.snapshots().contains(nextBase));
    }
}
