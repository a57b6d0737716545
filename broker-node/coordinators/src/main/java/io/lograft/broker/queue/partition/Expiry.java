package io.lograft.broker.queue.partition;

/**
 * Handles topic retention for a queue partition: dead-letters unfinished records that are about to be deleted, and
 * counts those below the log start as expired. A leased record is left to its worker, and is counted only if it comes
 * back.
 */
final class Expiry {
    /** Each dying record is stored with its reason, so only this many die at a time. */
    private static final int DYING_MAX = 1_024;

    private final Unfinished unfinished;
    private final UnstoredChanges changes;
    private final LogScan scan;
    private long doneBelow;

    Expiry(Unfinished unfinished, UnstoredChanges changes, LogScan scan) {
        this.unfinished = unfinished;
        this.changes = changes;
        this.scan = scan;
    }

    /** See {@link QueuePartition#giveUpBelow}. */
    int giveUpBelow(long offset, DeadLetters deadLetters, long wallMs) {
        RecordIndex records = unfinished.records();
        int room = DYING_MAX - records.count(OpenRecord.State.DYING);
        if (scan.next < offset) {
            scan.scan(room, wallMs);
        }
        int count = 0;
        for (OpenRecord record = records.from(0);
                record != null && record.offset < offset && count < room;
                record = records.from(record.offset + 1)) {
            if (record.state() != OpenRecord.State.LEASED && record.state() != OpenRecord.State.DYING) {
                unfinished.unschedule(record);
                record.reason = "it was not finished within its topic's retention";
                deadLetters.kill(record);
                count++;
            }
        }
        return count;
    }

    /** Expires the records below the log start. Returns false if it must continue after the next write. */
    boolean advanceToStartOf(QueueLog log) {
        long logStartOffset = log.startOffset();
        if (logStartOffset <= doneBelow) {
            return true;
        }
        RecordIndex records = unfinished.records();
        for (OpenRecord record = records.from(0);
                record != null && record.offset < logStartOffset;
                record = records.from(record.offset + 1)) {
            if (record.state() != OpenRecord.State.LEASED) {
                unfinished.expire(record);
            }
        }
        if (scan.next < logStartOffset) {
            unfinished.countExpired(log.gaps().countBetween(scan.next, logStartOffset));
            scan.next = logStartOffset;
            scan.lastEpoch = -1;
            changes.await();
        }
        for (KeyLane lane = unfinished.lanes().furthestBehind();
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
