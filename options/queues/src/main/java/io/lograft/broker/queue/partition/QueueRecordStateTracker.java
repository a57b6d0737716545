package io.lograft.broker.queue.partition;

import io.lograft.broker.invariant.Check;
import io.lograft.broker.queue.QueueKeyHasher;
import io.lograft.broker.queue.QueueLeaseHolder;
import java.util.Collection;
import java.util.Collections;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Changes the delivery states (such as delayed, ready or leased to a consumer) of the unfinished records of a queue in
 * one partition. With each change, it updates the per-key delivery order, the index of delivery times and the counters.
 * Other classes read the records, and call this class to change a state. {@link OpenQueueRecord.State#mayBecome}
 * defines the legal state changes.
 */
final class QueueRecordStateTracker {
    private final QueueDirtyPageTracker changes;
    private final OpenQueueRecordIndex records = new OpenQueueRecordIndex();
    private final QueueKeyOrderTracker lanes;
    private final QueueDueTimeIndex dueTimes = new QueueDueTimeIndex();
    /** The dying records, by the sequence of their dead letters. */
    private final NavigableMap<Long, OpenQueueRecord> dying = new TreeMap<>();

    private long deadCount;
    private long expiredCount;
    private boolean isOrdered;

    QueueRecordStateTracker(QueueDirtyPageTracker changes, long deadCount, long expiredCount) {
        this.changes = changes;
        this.lanes = new QueueKeyOrderTracker(records, changes);
        this.deadCount = deadCount;
        this.expiredCount = expiredCount;
    }

    // ---- reading

    OpenQueueRecordLookup records() {
        return records;
    }

    QueueKeyOrderTracker lanes() {
        return lanes;
    }

    /** Returns the earliest due time, or Long.MAX_VALUE if no record is delayed or paused. */
    long nextDueMs() {
        return dueTimes.nextDueMs();
    }

    /** The delayed and paused records whose time has come, the earliest first. */
    Stream<OpenQueueRecord> due(long wallMs) {
        return dueTimes.due(wallMs);
    }

    /** Returns a live view of the dying records up to this dead-letter sequence, in sequence order. */
    Collection<OpenQueueRecord> dyingUpTo(long sequence) {
        return Collections.unmodifiableCollection(dying.headMap(sequence, true).values());
    }

    /** Returns the dying record with this sequence, or null. */
    OpenQueueRecord dyingWith(long sequence) {
        return dying.get(sequence);
    }

    long deadCount() {
        return deadCount;
    }

    long expiredCount() {
        return expiredCount;
    }

    boolean isOrdered() {
        return isOrdered;
    }

    /** Returns the number of entries that take memory: open records, and keys that are behind. */
    int size() {
        return records.size() + lanes.behindKeyCount();
    }

    int readyCount() {
        return records.count(OpenQueueRecord.State.READY);
    }

    // ---- moving

    /** Opens a record of the log. */
    void open(long offset, long keyHash, long dueMs, long wallMs) {
        OpenQueueRecord record = new OpenQueueRecord(offset, keyHash);
        record.dueMs = dueMs > wallMs ? dueMs : 0;
        changes.scanned(offset);
        admit(record);
    }

    /** Gives a record that is new, loaded or no longer leased the state that its fields call for. */
    void admit(OpenQueueRecord record) {
        if (record.sequence != 0) {
            records.move(record, OpenQueueRecord.State.DYING);
            dying.put(record.sequence, record);
        } else if (record.dueMs != 0) {
            records.move(record, record.attempts == 0 ? OpenQueueRecord.State.DELAYED : OpenQueueRecord.State.PAUSED);
            dueTimes.add(record);
        } else {
            records.move(record, isKeyOrdered(record) ? OpenQueueRecord.State.QUEUED : OpenQueueRecord.State.READY);
        }
        if (record.state() != OpenQueueRecord.State.DELAYED) {
            joinLane(record);
        }
    }

    private boolean isKeyOrdered(OpenQueueRecord record) {
        return isOrdered && QueueKeyHasher.isKey(record.keyHash);
    }

    private void joinLane(OpenQueueRecord record) {
        if (isKeyOrdered(record)) {
            record.lane = lanes.laneOf(record.keyHash);
            record.lane.pending.add(record);
            lanes.advance(record.lane);
        }
    }

    /** Ends a record's delay or pause. A delayed one keeps its due time, in case the clock jumps back. */
    void wake(OpenQueueRecord record) {
        dueTimes.remove(record);
        boolean wasPaused = record.state() == OpenQueueRecord.State.PAUSED;
        records.move(record, isKeyOrdered(record) ? OpenQueueRecord.State.QUEUED : OpenQueueRecord.State.READY);
        if (!wasPaused) {
            joinLane(record);
            return;
        }
        record.dueMs = 0;
        if (record.lane != null) {
            lanes.advance(record.lane);
        }
    }

    /** Wakes due records until this many are ready, or the budget is used up. */
    void wakeDue(int readyWanted, int budget, long wallMs) {
        for (int left = budget; left > 0 && readyCount() < readyWanted && dueTimes.nextDueMs() <= wallMs; left--) {
            wake(dueTimes.first());
        }
    }

    /** Drops the due time of a record that is about to die. */
    void unschedule(OpenQueueRecord record) {
        if (record.state() == OpenQueueRecord.State.PAUSED || record.state() == OpenQueueRecord.State.DELAYED) {
            dueTimes.remove(record);
        }
        record.dueMs = 0;
    }

    /** Marks a record as leased. It must be the next of its key. */
    void lease(OpenQueueRecord record, QueueLeaseHolder holder) {
        records.move(record, OpenQueueRecord.State.LEASED);
        QueueKeyBacklog lane = record.lane;
        if (lane != null) {
            Check.that(lane.pending.poll() == record, "a record is leased before an earlier one of its key");
            lane.leasedCount++;
            lane.holder = holder;
            lanes.advance(lane);
        }
    }

    /** Recomputes a record's state, after its attempts, due time or sequence were updated. */
    void giveBack(OpenQueueRecord record) {
        QueueKeyBacklog lane = leaveLane(record);
        admit(record);
        if (lane != null) {
            lanes.advance(lane);
        }
    }

    /** Has a record's new attempts, due time or sequence stored soon. */
    void noteChanged(OpenQueueRecord record) {
        changes.settled(record.offset);
    }

    /** Removes a record in any state. Its key is free once that is stored, so that a new leader does not go back. */
    void finish(OpenQueueRecord record) {
        if (record.state() == OpenQueueRecord.State.DYING) {
            dying.remove(record.sequence);
        } else if (record.state() == OpenQueueRecord.State.PAUSED || record.state() == OpenQueueRecord.State.DELAYED) {
            dueTimes.remove(record);
        }
        QueueKeyBacklog lane = leaveLane(record);
        records.move(record, OpenQueueRecord.State.DONE);
        changes.settled(record.offset);
        if (lane != null) {
            lanes.hold(lane);
            lanes.advance(lane);
        }
    }

    void expire(OpenQueueRecord record) {
        expiredCount++;
        finish(record);
    }

    /** Counts records that retention has deleted before they were opened. */
    void countExpired(long count) {
        expiredCount += count;
    }

    void finishDead(OpenQueueRecord record) {
        deadCount++;
        finish(record);
    }

    /** Gives a dying record's letter another sequence. */
    void renumber(OpenQueueRecord record, long sequence) {
        dying.remove(record.sequence);
        record.sequence = sequence;
        dying.put(sequence, record);
    }

    private static QueueKeyBacklog leaveLane(OpenQueueRecord record) {
        QueueKeyBacklog lane = record.lane;
        if (lane != null && record.state() == OpenQueueRecord.State.LEASED) {
            lane.leasedCount--;
        } else if (lane != null) {
            lane.pending.remove(record);
        }
        record.lane = null;
        return lane;
    }

    /** Keeps the order of keys from now on. The keys of all open records must be known. */
    void beginOrder(long wallMs) {
        isOrdered = true;
        records.forEach(record -> {
            if (!isKeyOrdered(record)) {
                return;
            }
            switch (record.state()) {
                case LEASED -> {
                    record.lane = lanes.laneOf(record.keyHash);
                    record.lane.leasedCount++;
                    record.lane.holder = record.lease.holder;
                    lanes.advance(record.lane);
                }
                // It may have been with a worker of the former leader, so no later record may overtake it.
                case DELAYED -> {
                    if (record.dueMs <= wallMs) {
                        wake(record);
                    }
                }
                case READY -> {
                    records.move(record, OpenQueueRecord.State.QUEUED);
                    joinLane(record);
                }
                default -> joinLane(record);
            }
        });
    }

    void endOrder() {
        isOrdered = false;
        lanes.clear();
        records.forEach(record -> {
            record.lane = null;
            if (record.state() == OpenQueueRecord.State.QUEUED) {
                records.move(record, OpenQueueRecord.State.READY);
            }
        });
    }
}
