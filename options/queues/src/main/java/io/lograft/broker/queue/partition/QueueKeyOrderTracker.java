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
 * Enforces per-key ordering in a partition of a queue. A record is READY for delivery only if all of these are true:
 *
 * <ul>
 *   <li>It has the lowest offset among the unfinished records with its key.
 *   <li>No worker holds a record with that key.
 *   <li>The last acknowledgement for that key is persisted.
 * </ul>
 *
 * <p>A record that its producer has scheduled for later delivery is left out of the ordering until it is due.
 */
final class QueueKeyOrderTracker {
    /** How many records of a key are open at most, delayed ones aside. */
    static final int OPEN_MAX = 64;

    private static final int REFILL_AT = 16;

    private record Held(long change, QueueKeyBacklog lane) {}

    private final OpenQueueRecordIndex records;
    private final QueueDirtyPageTracker changes;
    private final Map<Long, QueueKeyBacklog> lanes = new HashMap<>();
    private final NavigableSet<QueueKeyBacklog> byBehindFrom = orderedBy(lane -> lane.behindFrom);
    private final NavigableSet<QueueKeyBacklog> bySearchFrom = orderedBy(lane -> lane.searchFrom);
    private final LinkedHashSet<QueueKeyBacklog> awaitingRefill = new LinkedHashSet<>();
    private final Deque<Held> held = new ArrayDeque<>();
    private long behindRecordCount;

    QueueKeyOrderTracker(OpenQueueRecordIndex records, QueueDirtyPageTracker changes) {
        this.records = records;
        this.changes = changes;
    }

    private static NavigableSet<QueueKeyBacklog> orderedBy(ToLongFunction<QueueKeyBacklog> offset) {
        return new TreeSet<>(Comparator.comparingLong(offset).thenComparingLong(lane -> lane.keyHash));
    }

    /** Returns the key's backlog, or null if it has no unfinished record. */
    QueueKeyBacklog find(long keyHash) {
        return lanes.get(keyHash);
    }

    QueueKeyBacklog laneOf(long keyHash) {
        return lanes.computeIfAbsent(keyHash, QueueKeyBacklog::new);
    }

    /** Offers the key's next record if it may go, and forgets a key that has nothing left. */
    void advance(QueueKeyBacklog lane) {
        boolean isFree = lane.leasedCount == 0 && changes.isStored(lane.heldUntilChange);
        OpenQueueRecord next = isFree ? lane.next() : null;
        if (lane.offered != null && lane.offered != next && lane.offered.state() == OpenQueueRecord.State.READY) {
            records.move(lane.offered, OpenQueueRecord.State.QUEUED);
        }
        lane.offered = next;
        if (next != null) {
            records.move(next, OpenQueueRecord.State.READY);
        }
        if (!lane.isBehind()) {
            if (isFree && lane.pending.isEmpty()) {
                lanes.remove(lane.keyHash, lane);
            }
        } else if (!lane.isStuck()
                && (lane.pending.size() <= REFILL_AT || lane.pending.peek().offset >= lane.searchFrom)) {
            awaitingRefill.add(lane);
        }
    }

    /** Keeps the key from all workers until the changes so far are stored. */
    void hold(QueueKeyBacklog lane) {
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
    void leaveInLog(QueueKeyBacklog lane, long offset) {
        if (!lane.isBehind()) {
            reposition(lane, offset, offset);
        }
        count(lane, 1);
    }

    void count(QueueKeyBacklog lane, long change) {
        lane.behindCount += change;
        behindRecordCount += change;
        changes.scanned(lane.behindFrom);
    }

    /**
     * Sets where the key's unopened records begin. Pass {@link QueueKeyBacklog#NOT_BEHIND} for both offsets when it has
     * caught up.
     */
    void reposition(QueueKeyBacklog lane, long behindFrom, long searchFrom) {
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
        awaitingRefill.remove(lane);
        advance(lane);
    }

    /** The key that has waited longest for a refill, or null. */
    QueueKeyBacklog nextToRefill() {
        return awaitingRefill.isEmpty() ? null : awaitingRefill.getFirst();
    }

    /** Takes the key off the refill list until its records advance again. */
    void cancelRefill(QueueKeyBacklog lane) {
        awaitingRefill.remove(lane);
    }

    /** Lets the other keys go first. */
    void postpone(QueueKeyBacklog lane) {
        awaitingRefill.addLast(lane);
    }

    /** The keys whose search stands at or after the first offset, and before the second. */
    List<QueueKeyBacklog> searching(long from, long to) {
        return List.copyOf(bySearchFrom.subSet(probe(from), probe(to)));
    }

    /** The keys that are stored with this page. */
    Collection<QueueKeyBacklog> behindIn(long page) {
        return byBehindFrom.subSet(
                probe(page * OpenQueueRecordPage.OFFSETS), probe((page + 1) * OpenQueueRecordPage.OFFSETS));
    }

    private static QueueKeyBacklog probe(long offset) {
        QueueKeyBacklog probe = new QueueKeyBacklog(Long.MIN_VALUE);
        probe.behindFrom = offset;
        probe.searchFrom = offset;
        return probe;
    }

    /** The key that is furthest behind, or null. */
    QueueKeyBacklog furthestBehind() {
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
