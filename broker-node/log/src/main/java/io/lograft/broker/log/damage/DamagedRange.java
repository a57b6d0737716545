package io.lograft.broker.log.damage;

import io.lograft.broker.invariant.Check;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** The offsets from {@code startOffset} to below {@code endOffset}, whose records a replica cannot read. */
public record DamagedRange(long startOffset, long endOffset) {
    public DamagedRange {
        Check.that(startOffset < endOffset, "a damaged range has no offsets");
    }

    /** Sorts ranges, and joins those that touch or overlap. */
    public static List<DamagedRange> merged(List<DamagedRange> ranges) {
        List<DamagedRange> merged = new ArrayList<>();
        for (DamagedRange range : ranges.stream()
                .sorted(Comparator.comparingLong(DamagedRange::startOffset))
                .toList()) {
            if (merged.isEmpty() || merged.getLast().endOffset < range.startOffset) {
                merged.add(range);
            } else {
                DamagedRange last = merged.removeLast();
                merged.add(new DamagedRange(last.startOffset, Math.max(last.endOffset, range.endOffset)));
            }
        }
        return List.copyOf(merged);
    }

    public boolean contains(long offset) {
        return startOffset <= offset && offset < endOffset;
    }

    public boolean contains(DamagedRange other) {
        return startOffset <= other.startOffset && other.endOffset <= endOffset;
    }

    public boolean overlaps(DamagedRange other) {
        return startOffset < other.endOffset && other.startOffset < endOffset;
    }

    /** Returns the part from {@code from} to below {@code end}, if there is one. */
    public Optional<DamagedRange> within(long from, long end) {
        long first = Math.max(startOffset, from);
        long next = Math.min(endOffset, end);
        return first < next ? Optional.of(new DamagedRange(first, next)) : Optional.empty();
    }

    /** Names the first and the last offset, as in "offsets 50 to 59". */
    @Override
    public String toString() {
        return "offsets " + startOffset + " to " + (endOffset - 1);
    }
}
