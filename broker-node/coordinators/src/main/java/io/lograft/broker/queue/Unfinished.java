package io.lograft.broker.queue;

import io.lograft.broker.invariant.Check;
import java.util.NavigableMap;
import java.util.TreeMap;

/** Moves the open records of a partition from state to state, and keeps their keys and due times in step. */
final class Unfinished {
    final UnstoredChanges changes = new UnstoredChanges();
    final OpenRecords records = new OpenRecords();
    final KeyLanes lanes = new KeyLanes(records, changes);
    final Timetable timetable = new Timetable();

    /** By the sequence of their dead letters. */
    final NavigableMap<Long, OpenRecord> dying = new TreeMap<>();

    long deadCount;
    long expiredCount;
    private boolean isOrdered;

    boolean isOrdered() {
        return isOrdered;
    }

    /** Open records and keys that are behind, which is what takes memory. */
    int size() {
        return records.size() + lanes.behindKeyCount();
    }

    int readyCount() {
        return records.count(OpenRecord.State.READY);
    }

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
        if (record.state != OpenRecord.State.DELAYED) {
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
        boolean wasPaused = record.state == OpenRecord.State.PAUSED;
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

    /** The record must be the next of its key. */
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

    /** Places a leased or ready record again, after its fields were set for what comes next. */
    void giveBack(OpenRecord record) {
        KeyLane lane = leaveLane(record);
        admit(record);
        if (lane != null) {
            lanes.advance(lane);
        }
    }

    /** Removes a record in any state. Its key is free once that is stored, so that a new leader does not go back. */
    void finish(OpenRecord record) {
        if (record.state == OpenRecord.State.DYING) {
            dying.remove(record.sequence);
        } else if (record.state == OpenRecord.State.PAUSED || record.state == OpenRecord.State.DELAYED) {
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

    private static KeyLane leaveLane(OpenRecord record) {
        KeyLane lane = record.lane;
        if (lane != null && record.state == OpenRecord.State.LEASED) {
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
            switch (record.state) {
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
            if (record.state == OpenRecord.State.QUEUED) {
                records.move(record, OpenRecord.State.READY);
            }
        });
    }
}
