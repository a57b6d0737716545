package io.lograft.broker.replica;

import io.lograft.model.EpochStart;
import java.util.ArrayList;
import java.util.List;

/**
 * Holds a log's leader epochs and offset range, and finds where a follower's log or a consumer's position diverges from
 * it.
 *
 * @param epochs the epochs that have records, ascending
 */
record LogDivergenceFinder(List<EpochStart> epochs, long logStartOffset, long logEndOffset) {

    /**
     * The offset at which a follower resumes replication.
     *
     * @param offset the offset to truncate to, or to start over at
     * @param startOver true if none of the follower's log can be kept
     */
    record ResumePoint(long offset, boolean startOver) {}

    /** Returns the epochs as consumers see them, including those known from remote storage. */
    static LogDivergenceFinder forReaders(ReadOnlyReplicaLog log) {
        long localStart = log.logStartOffset();
        List<EpochStart> epochs = new ArrayList<>();
        for (EpochStart remote : log.remote().epochs()) {
            if (remote.startOffset() < localStart) {
                epochs.add(remote);
            }
        }
        if (epochs.isEmpty()) {
            return of(log);
        }
        for (EpochStart local : log.epochs()) {
            if (local.epoch() > epochs.getLast().epoch()) {
                epochs.add(local);
            }
        }
        return new LogDivergenceFinder(
                epochs, Math.max(log.firstOffset(), epochs.getFirst().startOffset()), log.logEndOffset());
    }

    static LogDivergenceFinder of(ReadOnlyReplicaLog log) {
        return new LogDivergenceFinder(log.epochs(), log.logStartOffset(), log.logEndOffset());
    }

    /**
     * Returns how far a follower's log matches this one, the leader's. That is the lower end offset of the highest
     * shared epoch, up to which the logs are identical (R2).
     *
     * <p>If no epoch is shared, or either log starts after that offset, the follower starts over. But if its log start
     * is above the leader's, it only drops its records and continues at its log start. Everything below was committed,
     * so the leader has it, unless an unclean election dropped it. That case shows as a leader epoch below that start
     * which is newer than the follower's first. It cannot be detected for an empty follower.
     *
     * @param mayDiffer whether an empty follower may have deleted different records than this log has at those offsets
     */
    ResumePoint resumePointFor(LogDivergenceFinder follower, boolean mayDiffer) {
        if (follower.epochs.isEmpty() && isWithin(follower.logEndOffset)) {
            boolean startsOver = mayDiffer && follower.logEndOffset > logStartOffset;
            return new ResumePoint(startsOver ? logStartOffset : follower.logEndOffset, startsOver);
        }
        int mine = epochs.size() - 1;
        int theirs = follower.epochs.size() - 1;
        while (mine >= 0 && theirs >= 0) {
            int myEpoch = epochs.get(mine).epoch();
            int theirEpoch = follower.epochs.get(theirs).epoch();
            if (myEpoch == theirEpoch) {
                long common = Math.min(endOfEntry(mine), follower.endOfEntry(theirs));
                boolean isInBoth = common >= logStartOffset && common >= follower.logStartOffset;
                return isInBoth ? new ResumePoint(common, false) : withoutItsRecords(follower);
            }
            if (myEpoch > theirEpoch) {
                mine--;
            } else {
                theirs--;
            }
        }
        return withoutItsRecords(follower);
    }

    private ResumePoint withoutItsRecords(LogDivergenceFinder follower) {
        long start = follower.logStartOffset;
        boolean hasDeletedMore = start > logStartOffset
                && isWithin(start)
                && epochAt(start - 1) < follower.epochs.getFirst().epoch();
        return hasDeletedMore ? new ResumePoint(start, false) : new ResumePoint(logStartOffset, true);
    }

    /** Epoch of the record at this offset; -1 where the log has none there. */
    int epochAt(long offset) {
        if (offset < logStartOffset || offset >= logEndOffset) {
            return -1;
        }
        for (int i = epochs.size() - 1; i >= 0; i--) {
            if (epochs.get(i).startOffset() <= offset) {
                return epochs.get(i).epoch();
            }
        }
        return -1;
    }

    /** The offset after the last record of this epoch or, where there is none, of the greatest below it. */
    long endOffsetForEpoch(int epoch) {
        for (int i = epochs.size() - 1; i >= 0; i--) {
            if (epochs.get(i).epoch() <= epoch) {
                return endOfEntry(i);
            }
        }
        return logStartOffset;
    }

    private boolean isWithin(long offset) {
        return offset >= logStartOffset && offset <= logEndOffset;
    }

    private long endOfEntry(int index) {
        return index + 1 < epochs.size() ? epochs.get(index + 1).startOffset() : logEndOffset;
    }
}
