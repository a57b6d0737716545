package io.lograft.broker.log.recovery;

import io.lograft.broker.log.SideFiles;

/**
 * What is known about a log's extent before its segments are read: its checkpoints, corrected by its own files.
 *
 * @param isClean true if everything was flushed and closed
 * @param logStartOffset -1 if it is not known
 * @param truncationPoint the log was truncated there after its checkpoints were written; Long.MAX_VALUE if it was not
 * @param trustedEnd the batches below this offset need not be read
 * @param durableEnd all records below this offset were flushed or committed
 */
record RecoveryBounds(
        boolean isClean,
        long recoveryPoint,
        long highWatermark,
        long logStartOffset,
        long truncationPoint,
        long trustedEnd,
        long durableEnd) {

    /** Returns the bounds for a start. */
    static RecoveryBounds of(LogCheckpoints checkpoints, SideFiles files, JournalSurvey journal) {
        return of(checkpoints, checkpoints.isClean() && !journal.hasMarks(), files, journal, Long.MAX_VALUE);
    }

    /** Returns the bounds for a repair, which accepts the loss of the records from this offset on. */
    static RecoveryBounds ofRepair(
            LogCheckpoints checkpoints, SideFiles files, JournalSurvey journal, long givenUpFrom) {
        return of(checkpoints, false, files, journal, givenUpFrom);
    }

    private static RecoveryBounds of(
            LogCheckpoints checkpoints, boolean isClean, SideFiles files, JournalSurvey journal, long givenUpFrom) {
        long limit = Math.min(files.truncationPoint().orElse(Long.MAX_VALUE), givenUpFrom);
        long recoveryPoint = Math.min(checkpoints.recoveryPoint(), limit);
        long highWatermark = Math.min(checkpoints.highWatermark(), limit);
        return new RecoveryBounds(
                isClean,
                recoveryPoint,
                highWatermark,
                isClean ? checkpoints.logStartOffset() : Math.min(checkpoints.logStartOffset(), limit),
                limit,
                Math.min(recoveryPoint, journal.doubtfulFrom()),
                Math.max(Math.min(journal.endOffset(), givenUpFrom), Math.max(recoveryPoint, highWatermark)));
    }

    /** Returns true if the segment before this offset was flushed with its indexes. Long.MAX_VALUE means the last one. */
    boolean isTrustedBelow(long nextBase) {
        return isClean || (nextBase < Long.MAX_VALUE && nextBase <= trustedEnd);
    }
}
