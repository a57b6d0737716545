package io.lograft.model;

import java.util.ArrayList;
import java.util.List;

/**
 * The offset ranges that a partition has skipped. After a restore or a failover, clients may still hold offsets of lost
 * records. To avoid reusing those offsets for other records, the partition continues at a much higher offset, and empty
 * batches fill the gap.
 *
 * @param bounds the first offset of each gap, followed by the offset after it; ascending
 */
public record OffsetGaps(List<Long> bounds) {
    public static final OffsetGaps NONE = new OffsetGaps(List.of());

    /** A jump skips at least so many offsets, and ends at a multiple of this. One empty batch can span twice as many. */
    public static final long STEP = 1_000_000_000;

    /** Each partition keeps at least so many gaps. Those of the largest topic must fit into one command. */
    private static final int GAPS_MIN = 3;

    public OffsetGaps {
        bounds = List.copyOf(bounds);
        if (bounds.size() % 2 != 0) {
            throw new IllegalArgumentException("the last gap has no end: " + bounds);
        }
    }

    /** Returns the end of the last gap, below which no new record is written. */
    public long floor() {
        return bounds.isEmpty() ? 0 : bounds.getLast();
    }

    /** Returns the three newest gaps after the partition has lost its records from an offset on. */
    public OffsetGaps after(long lostFrom, long reachedOffset, int jumpCount) {
        return after(lostFrom, reachedOffset, jumpCount, GAPS_MIN);
    }

    /**
     * Returns the gaps after the partition has lost its records from an offset on.
     *
     * @param reachedOffset the highest offset that the lost log is known to have reached, or 0
     * @param jumpCount 1, plus one for each other cluster that may have continued the same log
     * @param keptCount how many of the newest gaps are kept, if that is more than three
     */
    public OffsetGaps after(long lostFrom, long reachedOffset, int jumpCount, int keptCount) {
        List<Long> next = new ArrayList<>(bounds);
        next.removeIf(bound -> bound >= lostFrom);
        if (next.size() % 2 == 0) {
            next.add(lostFrom);
        }
        long reached = Math.max(Math.max(lostFrom, reachedOffset), floor());
        next.add((reached / STEP + 2L * jumpCount) * STEP);
        int droppedCount = Math.max(0, next.size() / 2 - Math.max(GAPS_MIN, keptCount));
        return new OffsetGaps(next.subList(2 * droppedCount, next.size()));
    }

    /**
     * Returns these gaps and one more, for a log that has passed them all. Unlike {@link #after}, it never extends the
     * last one, so {@link #withoutLast} takes it back.
     */
    public OffsetGaps followedBy(long lostFrom, int jumpCount, int keptCount) {
        long start = Math.max(lostFrom, floor());
        List<Long> next = new ArrayList<>(after(start + 1, 0, jumpCount, keptCount).bounds);
        next.set(next.size() - 2, start);
        return new OffsetGaps(next);
    }

    /** Returns the sum of the jump counts by which the gaps above an offset were made. */
    public int jumpCountAbove(long offset) {
        long count = 0;
        for (int i = 0; i < bounds.size(); i += 2) {
            long stepCount = bounds.get(i + 1) / STEP - Math.max(offset, bounds.get(i)) / STEP;
            count += Math.ceilDiv(Math.max(0, stepCount), 2);
        }
        return Math.toIntExact(count);
    }

    public OffsetGaps withoutLast() {
        return new OffsetGaps(bounds.subList(0, Math.max(0, bounds.size() - 2)));
    }

    /** Returns the first offset of the last gap, or 0 if there is none. */
    public long lastStart() {
        return bounds.isEmpty() ? 0 : bounds.get(bounds.size() - 2);
    }

    /** Counts the offsets from {@code fromOffset} to below {@code endOffset}, excluding gaps. Never negative. */
    public long countBetween(long fromOffset, long endOffset) {
        long count = Math.max(0, endOffset - fromOffset);
        for (int i = 0; i < bounds.size(); i += 2) {
            count -= Math.max(0, Math.min(endOffset, bounds.get(i + 1)) - Math.max(fromOffset, bounds.get(i)));
        }
        return count;
    }

    /** Returns the offset {@code count} offsets before another, skipping gaps. It may be negative. */
    public long before(long endOffset, long count) {
        long offset = endOffset - count;
        for (int i = bounds.size() - 2; i >= 0; i -= 2) {
            long gapEnd = Math.min(endOffset, bounds.get(i + 1));
            if (offset < gapEnd) {
                offset -= Math.max(0, gapEnd - bounds.get(i));
            }
        }
        return offset;
    }

    /**
     * Moves an offset by a positive or negative count, skipping gaps. The result is capped at {@code Long.MAX_VALUE}.
     */
    public long shifted(long fromOffset, long count) {
        if (count <= 0) {
            return before(fromOffset, -count);
        }
        long offset = fromOffset + count;
        for (int i = 0; i < bounds.size(); i += 2) {
            long gapStart = Math.max(fromOffset, bounds.get(i));
            if (offset > gapStart) {
                offset += Math.max(0, bounds.get(i + 1) - gapStart);
            }
        }
        return offset < fromOffset ? Long.MAX_VALUE : offset;
    }
}
