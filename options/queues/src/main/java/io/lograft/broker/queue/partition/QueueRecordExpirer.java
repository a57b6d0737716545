package io.lograft.broker.queue.partition;

/**
 * Handles topic retention for a queue partition: dead-letters unfinished records that are about to be deleted, and
 * counts those below the log start as expired. A record that a consumer currently holds is left alone, and counts as
 * expired only if it returns to the queue.
 */
final class QueueRecordExpirer {
    /** Each dying record is stored with its reason, so only this many die at a time. */
    private static final int DYING_MAX = 1_024;

    private final QueueRecordStateTracker unfinished;
    private final QueueDirtyPageTracker changes;
    private final QueueLogScanner scan;
    private long doneBelow;

    QueueRecordExpirer(QueueRecordStateTracker unfinished, QueueDirtyPageTracker changes, QueueLogScanner scan) {
        this.unfinished = unfinished;
        this.changes = changes;
        this.scan = scan;
    }

    /** See {@link QueuePartitionCore#giveUpBelow}. */
    int giveUpBelow(long offset, PendingDeadLetterTracker deadLetters, long wallMs) {
        OpenQueueRecordLookup records = unfinished.records();
        int room = DYING_MAX - records.count(OpenQueueRecord.State.DYING);
        if (scan.next < offset) {
            scan.scan(room, wallMs);
        }
        int count = 0;
        for (OpenQueueRecord record = records.from(0);
                record != null && record.offset < offset && count < room;
                record = records.from(record.offset + 1)) {
            if (record.state() != OpenQueueRecord.State.LEASED && record.state() != OpenQueueRecord.State.DYING) {
                unfinished.unschedule(record);
                record.reason = "it was not finished within its topic's retention";
                deadLetters.deadLetter(record);
                count++;
            }
        }
        return count;
    }

    /** Expires the records below the log start. Returns false if it must continue after the next write. */
    boolean advanceToStartOf(QueuePartitionLogView log) {
        long logStartOffset = log.startOffset();
        if (logStartOffset <= doneBelow) {
            return true;
        }
        OpenQueueRecordLookup records = unfinished.records();
        for (OpenQueueRecord record = records.from(0);
                record != null && record.offset < logStartOffset;
                record = records.from(record.offset + 1)) {
            if (record.state() != OpenQueueRecord.State.LEASED) {
                unfinished.expire(record);
            }
        }
        if (scan.next < logStartOffset) {
            unfinished.countExpired(log.gaps().countBetween(scan.next, logStartOffset));
            scan.next = logStartOffset;
            scan.lastEpoch = -1;
            changes.requestWrite();
        }
        for (QueueKeyBacklog lane = unfinished.lanes().furthestBehind();
                lane != null && lane.searchFrom < logStartOffset;
                lane = unfinished.lanes().furthestBehind()) {
            if (changes.isFull()) {
                return false;
            }
            lane.isCut = true;
            changes.scanned(lane.behindFrom);
            scan.searched(lane, logStartOffset);
        }
        doneBelow = logStartOffset;
        return true;
    }
}
