package io.lograft.broker.remote;

import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * A few ranges of the numbers with which a partition's keys begin: offsets, and the generations of manifests. If there
 * are too many ranges, the two nearest are joined. So the set may have more numbers than were added, but never fewer.
 */
final class KeyNumberRanges {
    static final int RANGES_MAX = 8;

    /** The last number of each range, by its first. */
    private final NavigableMap<Long, Long> ranges = new TreeMap<>();

    /** Adds the numbers from {@code first} up to and including {@code last}. */
    void add(long first, long last) {
        ranges.merge(first, last, Math::max);
        while (ranges.size() > 1) {
            long nearest = firstOfNearestRange();
            if (gapBefore(nearest) > 1 && ranges.size() <= RANGES_MAX) {
                return;
            }
            long end = ranges.remove(nearest);
            ranges.merge(ranges.lowerKey(nearest), end, Math::max);
        }
    }

    void addAll(KeyNumberRanges others) {
        others.ranges.forEach(this::add);
    }

    private long firstOfNearestRange() {
        long nearest = ranges.lastKey();
        for (long first : ranges.tailMap(ranges.firstKey(), false).keySet()) {
            if (gapBefore(first) < gapBefore(nearest)) {
                nearest = first;
            }
        }
        return nearest;
    }

    private long gapBefore(long first) {
        return first - ranges.lowerEntry(first).getValue();
    }

    boolean contains(long number) {
        Map.Entry<Long, Long> range = ranges.floorEntry(number);
        return range != null && number <= range.getValue();
    }

    boolean isEmpty() {
        return ranges.isEmpty();
    }

    /** Returns the first number of the first range, which must exist. */
    long first() {
        return ranges.firstKey();
    }

    /** Removes the ranges that end below a number. */
    void removeRangesBelow(long number) {
        ranges.values().removeIf(last -> last < number);
    }
}
