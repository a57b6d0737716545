package io.lograft.broker.queue.partition;

import io.lograft.broker.queue.QueueKeyHasher;
import io.lograft.broker.queue.QueueRecordBatchView;
import io.lograft.broker.queue.QueueScanSettings;

/**
 * Reads a partition's log for a queue, and starts tracking ("opens") the records for delivery. The main scan reads each
 * batch once, in order. Each call does a bounded amount of work.
 *
 * <p>In a queue that is ordered by key, a record waits for the earlier records with the same key. Only a limited number
 * of these waiting records are kept in memory. A second read of the log (a refill) finds the rest later.
 */
final class QueueLogScanner {
    /** Records and batches that one call looks at, apart from the rest of the last batch. */
    static final int BUDGET = 4096;

    private final QueuePartitionLogView log;
    private final QueueRecordStateTracker unfinished;
    private final QueueDirtyPageTracker changes;
    private final QueueKeyOrderTracker lanes;

    /** Every record below is finished, open, or counted with its key. */
    long next;

    /** The leader epoch of the last batch that was scanned, or -1. */
    int lastEpoch;

    QueueScanSettings rules;
    int openMax;

    /** The number of scanned records whose delivery time could not be parsed. Not persisted. */
    long unreadableDelays;

    /** Open records from here on may lack the hash of their key. */
    private long keysKnownBelow;

    QueueLogScanner(
            QueuePartitionLogView log,
            QueueRecordStateTracker unfinished,
            QueueDirtyPageTracker changes,
            QueueStateHeader head) {
        this.log = log;
        this.unfinished = unfinished;
        this.changes = changes;
        this.lanes = unfinished.lanes();
        this.next = head.next();
        this.lastEpoch = head.lastEpoch();
        this.rules = head.rules();
        log.isolate(rules.isolation());
    }

    boolean isAtLimit() {
        return unfinished.size() >= openMax;
    }

    /**
     * Changes to the wanted rules once no key is behind: a refill must find just the records that the scan has counted.
     * Returns false while the keys of open records are still being read, when nothing may be leased.
     */
    boolean applyRules(QueueScanSettings wanted, long wallMs) {
        if (!wanted.equals(rules) && lanes.behindKeyCount() == 0) {
            rules = wanted;
            log.isolate(rules.isolation());
            changes.headChanged();
            keysKnownBelow = 0;
        }
        if (!rules.isOrdered() && unfinished.isOrdered()) {
            unfinished.endOrder();
        } else if (rules.isOrdered() && !unfinished.isOrdered() && readKeys()) {
            unfinished.beginOrder(wallMs);
        }
        return rules.isOrdered() == unfinished.isOrdered();
    }

    private boolean readKeys() {
        OpenQueueRecordLookup records = unfinished.records();
        for (OpenQueueRecord record = records.from(keysKnownBelow);
                record != null;
                record = records.from(record.offset + 1)) {
            keysKnownBelow = record.offset;
            if (record.keyHash == QueueKeyHasher.UNKNOWN && record.offset >= log.startOffset()) {
                QueueRecordBatchView batch = log.batchAt(record.offset).orElse(null);
                if (batch == null) {
                    return false;
                }
                record.keyHash = batch.contains(record.offset)
                        ? batch.keyHash(batch.indexFrom(record.offset))
                        : QueueKeyHasher.NO_KEY;
            }
        }
        return true;
    }

    /** Scans until this many records are ready. Returns true if it stopped only for its budget. */
    boolean scan(int readyWanted, long wallMs) {
        int visited = 0;
        while (unfinished.readyCount() < readyWanted && next < log.endOffset() && mayOpen()) {
            if (visited >= BUDGET) {
                return true;
            }
            QueueRecordBatchView batch = log.batchAt(next).orElse(null);
            if (batch == null) {
                break;
            }
            visited += 1 + batch.count();
            scan(batch, wallMs);
        }
        return false;
    }

    private boolean mayOpen() {
        return !isAtLimit() && !changes.isFull();
    }

    private void scan(QueueRecordBatchView batch, long wallMs) {
        changes.headChanged();
        lastEpoch = batch.header().leaderEpoch();
        for (int index = batch.indexFrom(next); index < batch.count(); index++) {
            long offset = batch.offset(index);
            if (!mayOpen()) {
                next = offset;
                return;
            }
            long dueMs = dueMs(batch, index);
            long keyHash = rules.isOrdered() ? batch.keyHash(index) : QueueKeyHasher.UNKNOWN;
            if (rules.hasDelays() && batch.dueMs(index, rules) == QueueRecordBatchView.UNREADABLE_TIME) {
                unreadableDelays++;
            }
            QueueKeyBacklog lane = dueMs == 0 && QueueKeyHasher.isKey(keyHash) ? lanes.find(keyHash) : null;
            if (lane != null && (lane.isBehind() || isFull(lane))) {
                lanes.leaveInLog(lane, offset);
            } else {
                unfinished.open(offset, keyHash, dueMs, wallMs);
            }
        }
        next = batch.header().nextOffset();
    }

    private long dueMs(QueueRecordBatchView batch, int index) {
        return rules.hasDelays() ? Math.max(0, batch.dueMs(index, rules)) : 0;
    }

    private static boolean isFull(QueueKeyBacklog lane) {
        return lane.pending.size() >= QueueKeyOrderTracker.OPEN_MAX || lane.isStuck();
    }

    /**
     * Reads on for the key that has waited longest, and for all keys whose search stands in the same stretch of the log.
     * Returns true if another refill could follow at once.
     */
    boolean refill(long wallMs) {
        QueueKeyBacklog leading = lanes.nextToRefill();
        if (leading == null || changes.isFull()) {
            return false;
        }
        long from = leading.searchFrom;
        long to = from;
        for (int visited = 0; to < next && visited < BUDGET && leading.stoppedAt < 0 && leading.behindCount > 0; ) {
            QueueRecordBatchView batch = log.batchAt(to).orElse(null);
            if (batch == null) {
                break;
            }
            visited += 1 + batch.count();
            refill(batch, from, to, wallMs);
            to = Math.min(next, batch.header().nextOffset());
        }
        if (to == from && from < next) {
            lanes.postpone(leading);
            return false;
        }
        for (QueueKeyBacklog lane : lanes.searching(from, to + 1)) {
            searched(lane, to);
        }
        return lanes.nextToRefill() != null;
    }

    private void refill(QueueRecordBatchView batch, long from, long fromOffset, long wallMs) {
        for (int index = batch.indexFrom(fromOffset); index < batch.count() && batch.offset(index) < next; index++) {
            long offset = batch.offset(index);
            QueueKeyBacklog lane = lanes.find(batch.keyHash(index));
            // A key whose search stands before the stretch may have records there, which must not be overtaken.
            boolean isAwaited = lane != null
                    && lane.searchFrom >= from
                    && lane.searchFrom <= offset
                    && lane.stoppedAt < 0
                    && dueMs(batch, index) == 0;
            if (isAwaited && unfinished.records().isOpen(offset)) {
                // The key's count is from an outdated page, because a damaged range of the store was given up.
                lanes.count(lane, -1);
                lane.lastOpened = offset;
            } else if (isAwaited && hasRoom(lane, offset)) {
                lanes.count(lane, -1);
                lane.lastOpened = offset;
                unfinished.open(offset, lane.keyHash, 0, wallMs);
            } else if (isAwaited) {
                lane.stoppedAt = offset;
            }
        }
    }

    /** A key always gets its very next record, also at the limit of memory, which could otherwise never be left. */
    private boolean hasRoom(QueueKeyBacklog lane, long offset) {
        OpenQueueRecord first = lane.pending.peek();
        return first == null || first.offset > offset || (!isFull(lane) && !isAtLimit());
    }

    /** Notes that the log was searched for the key up to this offset. */
    void searched(QueueKeyBacklog lane, long to) {
        long searchFrom = lane.stoppedAt >= 0 ? lane.stoppedAt : to;
        long behindFrom = lane.lastOpened >= 0 ? lane.lastOpened + 1 : lane.behindFrom;
        boolean hadNoRoom = lane.stoppedAt >= 0;
        lane.stoppedAt = -1;
        lane.lastOpened = -1;
        if (lane.behindCount > 0 && searchFrom < next) {
            lanes.reposition(lane, behindFrom, searchFrom);
            if (hadNoRoom) {
                lanes.cancelRefill(lane);
            }
            return;
        }
        // Records that were counted and not found are gone: compacted, which is as good as done, or deleted.
        unfinished.countExpired(lane.isCut ? lane.behindCount : 0);
        lane.isCut = false;
        lanes.count(lane, -lane.behindCount);
        lanes.reposition(lane, QueueKeyBacklog.NOT_BEHIND, QueueKeyBacklog.NOT_BEHIND);
    }
}
