package io.lograft.broker.queue.partition;

import io.lograft.broker.invariant.Check;
import io.lograft.broker.queue.KeyHashes;
import io.lograft.broker.queue.LeaseHolder;
import java.util.Collection;
import java.util.Collections;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Performs the state transitions of a queue partition's unfinished records, and keeps key order, due times and counters
 * consistent. Other classes read the records, and request transitions here. {@link OpenRecord.State#mayBecome} defines
 * the legal ones.
 */
final class Unfinished {
    private final UnstoredChanges changes;
    private final OpenRecords records = new OpenRecords();
    private final KeyLanes lanes;
    private final Timetable timetable = new Timetable();
    /** The dying records, by the sequence of their dead letters. */
    private final NavigableMap<Long, OpenRecord> dying = new TreeMap<>();

    private long deadCount;
    private long expiredCount;
    private boolean isOrdered;

    Unfinished(UnstoredChanges changes, long deadCount, long expiredCount) {
        this.changes = changes;
        this.lanes = new KeyLanes(records, changes);
        this.deadCount = deadCount;
        this.expiredCount = expiredCount;
    }

    // ---- reading

    RecordIndex records() {
        return records;
    }

    KeyLanes lanes() {
        return lanes;
    }

    /** Returns the earliest due time, or Long.MAX_VALUE if no record is delayed or paused. */
    long nextDueMs() {
        return timetable.nextDueMs();
    }

    /** The delayed and paused records whose time has come, the earliest first. */
    Stream<OpenRecord> due(long wallMs) {
        return timetable.due(wallMs);
    }

    /** Returns a live view of the dying records up to this dead-letter sequence, in sequence order. */
    Collection<OpenRecord> dyingUpTo(long sequence) {
        return Collections.unmodifiableCollection(dying.headMap(sequence, true).values());
    }

    /** Returns the dying record with this sequence, or null. */
    OpenRecord dyingWith(long sequence) {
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
        return records.count(OpenRecord.State.READY);
    }

    // ---- moving

    /** Opens a record of the log. */
    void open(long offset, long keyHash, long dueMs, long wallMs) {
        OpenRecord record = new OpenRecord(offset, keyHash);
        record.dueMs = dueMs > wallMs ? dueMs : 0;
        changes.scanned(offset);
        admit(record);
    }

    /** Gives a record that is new, loaded or no longer leased the state that its fields call for. */
    void admit(OpenRecord record) {
        if (record.sequence != 0) {
            records.move(record, OpenRecord.State.DYING);
            dying.put(record.sequence, record);
        } else if (record.dueMs != 0) {
            records.move(record, record.attempts == 0 ? OpenRecord.State.DELAYED : OpenRecord.State.PAUSED);
            timetable.add(record);
        } else {
            records.move(record, takesTurns(record) ? OpenRecord.State.QUEUED : OpenRecord.State.READY);
        }
        if (record.state() != OpenRecord.State.DELAYED) {
            joinLane(record);
        }
    }

    private boolean takesTurns(OpenRecord record) {
        return isOrdered && KeyHashes.isKey(record.keyHash);
    }

    private void joinLane(OpenRecord record) {
        if (takesTurns(record)) {
            record.lane = lanes.laneOf(record.keyHash);
            record.lane.pending.add(record);
            lanes.advance(record.lane);
        }
    }

    /** Ends a record's delay or pause. A delayed one keeps its due time, in case the clock jumps back. */
    void wake(OpenRecord record) {
        timetable.remove(record);
        boolean wasPaused = record.state() == OpenRecord.State.PAUSED;
        records.move(record, takesTurns(record) ? OpenRecord.State.QUEUED : OpenRecord.State.READY);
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
        for (int left = budget; left > 0 && readyCount() < readyWanted && timetable.nextDueMs() <= wallMs; left--) {
            wake(timetable.first());
        }
    }

    /** Drops the due time of a record that is about to die. */
    void unschedule(OpenRecord record) {
        if (record.state() == OpenRecord.State.PAUSED || record.state() == OpenRecord.State.DELAYED) {
            timetable.remove(record);
        }
        record.dueMs = 0;
    }

    /** Marks a record as leased. It must be the next of its key. */
    void lease(OpenRecord record, LeaseHolder holder) {
        records.move(record, OpenRecord.State.LEASED);
        KeyLane lane = record.lane;
        if (lane != null) {
            Check.that(lane.pending.poll() == record, "a record is leased before an earlier one of its key");
            lane.leasedCount++;
            lane.holder = holder;
            lanes.advance(lane);
        }
    }

    /** Recomputes a record's state, after its attempts, due time or sequence were updated. */
    void giveBack(OpenRecord record) {
        KeyLane lane = leaveLane(record);
        admit(record);
        if (lane != null) {
            lanes.advance(lane);
        }
    }

    /** Has a record's new attempts, due time or sequence stored soon. */
    void noteChanged(OpenRecord record) {
        changes.settled(record.offset);
    }

    /** Removes a record in any state. Its key is free once that is stored, so that a new leader does not go back. */
    void finish(OpenRecord record) {
        if (record.state() == OpenRecord.State.DYING) {
            dying.remove(record.sequence);
        } else if (record.state() == OpenRecord.State.PAUSED || record.state() == OpenRecord.State.DELAYED) {
            timetable.remove(record);
        }
        KeyLane lane = leaveLane(record);
        records.move(record, OpenRecord.State.DONE);
        changes.settled(record.offset);
        if (lane != null) {
            lanes.hold(lane);
            lanes.advance(lane);
        }
    }

    void expire(OpenRecord record) {
        expiredCount++;
        finish(record);
    }

    /** Counts records that retention has deleted before they were opened. */
    void countExpired(long count) {
        expiredCount += count;
    }

    void bury(OpenRecord record) {
        deadCount++;
        finish(record);
    }

    /** Gives a dying record's letter another sequence. */
    void renumber(OpenRecord record, long sequence) {
        dying.remove(record.sequence);
        record.sequence = sequence;
        dying.put(sequence, record);
    }

    private static KeyLane leaveLane(OpenRecord record) {
        KeyLane lane = record.lane;
        if (lane != null && record.state() == OpenRecord.State.LEASED) {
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
            if (!takesTurns(record)) {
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
                    records.move(record, OpenRecord.State.QUEUED);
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
            if (record.state() == OpenRecord.State.QUEUED) {
                records.move(record, OpenRecord.State.READY);
            }
        });
    }
}
