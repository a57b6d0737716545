package io.lograft.broker.queue.partition;

import io.lograft.broker.invariant.Check;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.LongFunction;

/**
 * Tracks which parts of a queue partition's delivery state are not persisted yet. That state is stored as a header and
 * pages, each page covering a fixed offset range. Changes are numbered, so that a response, or the next delivery for a
 * record key, can wait until a given change is persisted.
 *
 * <p>Two rules bound the size of one write:
 *
 * <ul>
 *   <li>Pages change when the queue scans the log for new records. Such pages are valid only if written together with
 *       each other and the header, so all go into the next write. Scanning therefore pauses while many are unwritten.
 *   <li>Pages also change when a record is acknowledged, retried, rejected or released. A page with only such changes
 *       is independent, and may be left for a later write.
 * </ul>
 */
final class QueueDirtyPageTracker {
    private static final int SCANNED_PAGES_MAX = 128;

    private final Set<Long> scanned = new LinkedHashSet<>();

    /** By page, the number of its oldest unstored change; the oldest first. */
    private final LinkedHashMap<Long, Long> settled = new LinkedHashMap<>();

    private long lastScanned = -1;
    private long lastSettled = -1;
    private boolean isHeadChanged;
    private long current = 1;
    private long awaited;

    /** Invariant: it never falls, and stays below {@link #current}, whose changes are in no write yet. */
    private long stored;

    /** Returns the number given to changes that are made now. */
    long current() {
        return current;
    }

    boolean isStored(long change) {
        return change <= stored;
    }

    void scanned(long offset) {
        long page = OpenQueueRecordPage.numberOf(offset);
        if (page != lastScanned) {
            lastScanned = page;
            scanned.add(page);
        }
    }

    void headChanged() {
        isHeadChanged = true;
    }

    /** Marks the offset's page as dirty, and requests a write soon. */
    void settled(long offset) {
        long page = OpenQueueRecordPage.numberOf(offset);
        if (page != lastSettled) {
            lastSettled = page;
            settled.putIfAbsent(page, current);
        }
        awaited = current;
    }

    /** Asks for a write soon. */
    void requestWrite() {
        awaited = current;
    }

    /** The newest change that asked for a write. */
    long awaited() {
        return awaited;
    }

    boolean isFull() {
        return scanned.size() >= SCANNED_PAGES_MAX;
    }

    boolean isUrgent() {
        return awaited > stored || isFull();
    }

    boolean isEmpty() {
        return !isHeadChanged && scanned.isEmpty() && !isUrgent();
    }

    /** Takes the pages of a write, up to about this size. Returns the number up to which it has all changes. */
    long take(LongFunction<byte[]> encoder, int bytesMax, Map<Long, byte[]> into) {
        int bytes = 0;
        for (long page : scanned) {
            into.put(page, encoder.apply(page));
            bytes += into.get(page).length;
            settled.remove(page);
        }
        for (int taken = 0; !settled.isEmpty() && (taken == 0 || bytes < bytesMax); taken++) {
            long page = settled.pollFirstEntry().getKey();
            into.put(page, encoder.apply(page));
            bytes += into.get(page).length + OpenQueueRecordPage.OFFSETS;
        }
        clearScanned();
        current++;
        return (settled.isEmpty() ? current : settled.firstEntry().getValue()) - 1;
    }

    /** Declares that the store has what the scan has changed so far. */
    void clearScanned() {
        scanned.clear();
        lastScanned = -1;
        lastSettled = -1;
        isHeadChanged = false;
    }

    void confirm(long change) {
        Check.atMost(stored, change, "a queue's writes are confirmed out of order");
        Check.atMost(change, current - 1, "a queue confirms changes that it has not written");
        stored = change;
    }
}
