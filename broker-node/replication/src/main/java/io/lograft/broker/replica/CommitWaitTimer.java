package io.lograft.broker.replica;

/**
 * Times how long one replica takes for appended records, and how long the other replicas take for the same records. It
 * follows one record at a time, and allocates nothing. Owned by: partition loop.
 */
final class CommitWaitTimer {
    /** A commit waits for a replica alone if that takes so many times as long as the slowest of the others. */
    private static final int ALONE_FACTOR = 5;

    private static final long NONE = -1;

    /** The record that is being timed. It is empty while the replica has all records. */
    private final Append timed = new Append();

    /** The last record of the log, which is timed next. */
    private final Append newest = new Append();

    private long seenEndOffset = Long.MAX_VALUE;
    private long lastWaitMs;
    private boolean wasAlone;

    private static final class Append {
        private long endOffset = NONE;
        private long appendedMs;
        private long othersTookMs;

        void set(long newEndOffset, long newAppendedMs, long newOthersTookMs) {
            endOffset = newEndOffset;
            appendedMs = newAppendedMs;
            othersTookMs = newOthersTookMs;
        }

        void othersReached(long position, long nowMs) {
            if (othersTookMs == NONE && position >= endOffset) {
                othersTookMs = nowMs - appendedMs;
            }
        }

        boolean isAloneAt(long nowMs) {
            return othersTookMs != NONE && nowMs - appendedMs >= ALONE_FACTOR * othersTookMs;
        }
    }

    /** Takes the position of the replica, and the least position of the others. */
    void update(long position, long othersPosition, long logEndOffset, long nowMs) {
        if (logEndOffset > seenEndOffset) {
            newest.set(logEndOffset, nowMs, NONE);
        }
        seenEndOffset = logEndOffset;
        newest.othersReached(othersPosition, nowMs);
        timed.othersReached(othersPosition, nowMs);
        if (isWaiting() && position >= timed.endOffset) {
            lastWaitMs = nowMs - timed.appendedMs;
            wasAlone = timed.isAloneAt(nowMs);
            timed.endOffset = NONE;
        }
        if (!isWaiting() && position < newest.endOffset) {
            timed.set(newest.endOffset, newest.appendedMs, newest.othersTookMs);
        }
    }

    /** Times none of the records so far, because the replica cannot be compared with others now. */
    void skip(long logEndOffset) {
        seenEndOffset = logEndOffset;
        timed.endOffset = NONE;
        newest.endOffset = NONE;
        lastWaitMs = 0;
    }

    boolean isWaiting() {
        return timed.endOffset != NONE;
    }

    /**
     * Returns 1 if a slow commit waits for this replica alone, -1 if it waits for others too, and 0 if none is slow. A
     * wait is expected to last as long as the one before, so that a steady delay counts from its first moment.
     */
    int blame(long slowMs, long nowMs) {
        long waitMs = nowMs - timed.appendedMs;
        if (!isWaiting() || Math.max(waitMs, lastWaitMs) < slowMs) {
            return 0;
        }
        return (waitMs >= lastWaitMs ? timed.isAloneAt(nowMs) : wasAlone) ? 1 : -1;
    }
}
