package io.lograft.broker.queue.partition;

import io.lograft.broker.invariant.Check;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.function.ToLongFunction;

/**
 * Enforces per-key ordering in a queue partition. At most one record of a key is READY: the lowest, and only while none
 * of the key's records is leased and its last acknowledgement is persisted.
 */
final class KeyLanes {
    /** How many records of a key are open at most, delayed ones aside. */
    static final int OPEN_MAX = 64;

    private static final int REFILL_AT = 16;

    private record Held(long change, KeyLane lane) {}

    private final OpenRecords records;
    private final UnstoredChanges changes;
    private final Map<Long, KeyLane> lanes = new HashMap<>();
    private final NavigableSet<KeyLane> byBehindFrom = orderedBy(lane -> lane.behindFrom);
    private final NavigableSet<KeyLane> bySearchFrom = orderedBy(lane -> lane.searchFrom);
    private final LinkedHashSet<KeyLane> hungry = new LinkedHashSet<>();
    private final Deque<Held> held = new ArrayDeque<>();
    private long behindRecordCount;

    KeyLanes(OpenRecords records, UnstoredChanges changes) {
        this.records = records;
        this.changes = changes;
    }

    private static NavigableSet<KeyLane> orderedBy(ToLongFunction<KeyLane> offset) {
        return new TreeSet<>(Comparator.comparingLong(offset).thenComparingLong(lane -> lane.keyHash));
    }

    /** Returns the key's backlog, or null if it has no unfinished record. */
    KeyLane find(long keyHash) {
        return lanes.get(keyHash);
    }

    KeyLane laneOf(long keyHash) {
        return lanes.computeIfAbsent(keyHash, KeyLane::new);
    }

    /** Offers the key's next record if it may go, and forgets a key that has nothing left. */
    void advance(KeyLane lane) {
        boolean isFree = lane.leasedCount == 0 && changes.isStored(lane.heldUntilChange);
        OpenRecord next = isFree ? lane.next() : null;
        if (lane.offered != null && lane.offered != next && lane.offered.state() == OpenRecord.State.READY) {
            records.move(lane.offered, OpenRecord.State.QUEUED);
        }
        lane.offered = next;
        if (next != null) {
            records.move(next, OpenRecord.State.READY);
        }
        if (!lane.isBehind()) {
            if (isFree && lane.pending.isEmpty()) {
                lanes.remove(lane.keyHash, lane);
            }
        } else if (!lane.isStuck()
                && (lane.pending.size() <= REFILL_AT || lane.pending.peek().offset >= lane.searchFrom)) {
            hungry.add(lane);
        }
    }

    /** Keeps the key from all workers until the changes so far are stored. */
    void hold(KeyLane lane) {
        if (lane.heldUntilChange != changes.current()) {
            lane.heldUntilChange = changes.current();
            held.addLast(new Held(lane.heldUntilChange, lane));
        }
    }

    void freeStored() {
        while (!held.isEmpty() && changes.isStored(held.peekFirst().change())) {
            advance(held.pollFirst().lane());
        }
    }

    /** Leaves a record of the key in the log. */
    void passOver(KeyLane lane, long offset) {
        if (!lane.isBehind()) {
            place(lane, offset, offset);
        }
        count(lane, 1);
    }

    void count(KeyLane lane, long change) {
        lane.behindCount += change;
        behindRecordCount += change;
        changes.scanned(lane.behindFrom);
    }

    /**
     * Sets where the key's unopened records begin. Pass {@link KeyLane#NOT_BEHIND} for both offsets when it has caught
     * up.
     */
    void place(KeyLane lane, long behindFrom, long searchFrom) {
        if (lane.behindFrom != behindFrom) {
            if (byBehindFrom.remove(lane)) {
                changes.scanned(lane.behindFrom);
            }
            lane.behindFrom = behindFrom;
            if (lane.isBehind()) {
                byBehindFrom.add(lane);
                changes.scanned(behindFrom);
            }
        }
        bySearchFrom.remove(lane);
        lane.searchFrom = searchFrom;
        if (lane.isBehind()) {
            bySearchFrom.add(lane);
        }
        hungry.remove(lane);
        advance(lane);
    }

    /** The key that has waited longest for a refill, or null. */
    KeyLane hungriest() {
        return hungry.isEmpty() ? null : hungry.getFirst();
    }

    /** Takes the key off the refill list until its records advance again. */
    void sate(KeyLane lane) {
        hungry.remove(lane);
    }

    /** Lets the other keys go first. */
    void postpone(KeyLane lane) {
        hungry.addLast(lane);
    }

    /** The keys whose search stands at or after the first offset, and before the second. */
    List<KeyLane> searching(long from, long to) {
        return List.copyOf(bySearchFrom.subSet(probe(from), probe(to)));
    }

    /** The keys that are stored with this page. */
    Collection<KeyLane> behindIn(long page) {
        return byBehindFrom.subSet(probe(page * OpenPage.OFFSETS), probe((page + 1) * OpenPage.OFFSETS));
    }

    private static KeyLane probe(long offset) {
        KeyLane probe = new KeyLane(Long.MIN_VALUE);
        probe.behindFrom = offset;
        probe.searchFrom = offset;
        return probe;
    }

    /** The key that is furthest behind, or null. */
    KeyLane furthestBehind() {
        return bySearchFrom.isEmpty() ? null : bySearchFrom.first();
    }

    int behindKeyCount() {
        return byBehindFrom.size();
    }

    long behindRecordCount() {
        return behindRecordCount;
    }

    /** Forgets all keys; none may be behind. */
    void clear() {
        Check.equal(behindKeyCount(), 0, "keys that are behind when their order ends");
        lanes.clear();
        held.clear();
    }
}
