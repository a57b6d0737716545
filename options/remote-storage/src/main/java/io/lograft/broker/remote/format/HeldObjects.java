package io.lograft.broker.remote.format;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * The part of a manifest that keeps deleted records for a restore point. Clients cannot read them. Immutable.
 *
 * @param marks ascending. The records from the first mark to the partition's start are held
 * @param entries the objects and pages with those records, up to the manifest's first entry, which may have more of them
 */
public record HeldObjects(List<Mark> marks, List<RemoteObject> entries) {
    public static final HeldObjects NONE = new HeldObjects(List.of(), List.of());

    /** The records from this offset on were deleted at this time or later. */
    public record Mark(long offset, long timeMs) {}

    public HeldObjects {
        marks = List.copyOf(marks);
        entries = List.copyOf(entries);
    }

    public boolean isEmpty() {
        return marks.isEmpty();
    }

    /** Returns the first offset that remote storage keeps of a partition with this start. */
    public long firstOffset(long startOffset) {
        return isEmpty() ? startOffset : marks.getFirst().offset();
    }

    /** Holds the records that are deleted next. They share the last mark if it is younger than {@code stepMs}. */
    public HeldObjects withMark(Mark next, long stepMs) {
        return !isEmpty() && next.timeMs() - marks.getLast().timeMs() < stepMs
                ? this
                : new HeldObjects(Stream.concat(marks.stream(), Stream.of(next)).toList(), entries);
    }

    /** Adds those of the entries that have held records. The partition's start has just passed them. */
    public HeldObjects withPassed(List<RemoteObject> passed) {
        long from = firstOffset(Long.MAX_VALUE);
        return withEntries(Stream.concat(entries.stream(), passed.stream().filter(entry -> entry.nextOffset() > from))
                .toList());
    }

    public HeldObjects withEntries(List<RemoteObject> others) {
        return new HeldObjects(marks, others);
    }

    /**
     * Gives up the records that are no longer needed, and those that have been held for too long.
     *
     * @param neededFrom the partition's start in the newest restore point
     * @param overdueMs records that were deleted at this time or earlier go, even if they are needed
     */
    public HeldObjects released(long neededFrom, long overdueMs, long startOffset) {
        long overdueBelow = marks.stream()
                .filter(mark -> mark.timeMs() > overdueMs)
                .mapToLong(Mark::offset)
                .findFirst()
                .orElse(startOffset);
        long from = Math.max(neededFrom, overdueBelow);
        if (from >= startOffset) {
            return NONE;
        }
        List<Mark> later = new ArrayList<>(marks);
        while (later.size() > 1 && later.get(1).offset() <= from) {
            later.removeFirst();
        }
        later.set(0, new Mark(from, later.getFirst().timeMs()));
        return new HeldObjects(later, List.of()).withPassed(entries);
    }

    /**
     * Returns true if the start has passed these neighbouring entries under one mark, so that they are overdue
     * together.
     */
    public boolean haveOneMark(RemoteObject entry, RemoteObject next) {
        return marks.stream()
                .noneMatch(mark -> mark.offset() >= entry.nextOffset() && mark.offset() < next.nextOffset());
    }
}
