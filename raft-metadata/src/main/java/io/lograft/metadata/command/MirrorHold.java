package io.lograft.metadata.command;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * Says which records of a mirrored partition are needed by the offsets that the mirror has copied for groups and queues.
 * Those offsets are older than the source's, so they need records that the source has finished with.
 *
 * @param sourceStartOffset the source's log start before those offsets were read, or -1 if none were copied yet. The copy
 *     follows the source's deletions up to here at once, and further only after a delay
 * @param neededFromOffset this cluster's own retention and compaction are delayed from here on
 * @param gaps what the source has deleted since, before it could be copied; ascending
 */
public record MirrorHold(long sourceStartOffset, long neededFromOffset, List<TopicLink.Gap> gaps) {
    /** The hold of a partition for which no offsets were copied yet. */
    public static final MirrorHold ALL = new MirrorHold(-1, 0, List.of());

    /** The hold of a partition whose groups have caught up after a failover. */
    public static final MirrorHold RELEASED = new MirrorHold(-1, Long.MAX_VALUE, List.of());

    private static final int GAPS_MAX = 8;

    public MirrorHold {
        gaps = List.copyOf(gaps);
    }

    public boolean isReleased() {
        return neededFromOffset == Long.MAX_VALUE;
    }

    /** Returns this hold with the offsets of a newer one, and without the gaps that the copied offsets have passed. */
    public MirrorHold movedTo(MirrorHold newer) {
        long start = Math.max(sourceStartOffset, newer.sourceStartOffset);
        return new MirrorHold(
                start,
                newer.neededFromOffset,
                gaps.stream().filter(gap -> gap.toOffset() > start).toList());
    }

    /** Adds a gap. If there are too many, the oldest two become one, so counts of missing records may be too high. */
    public MirrorHold with(TopicLink.Gap added) {
        List<TopicLink.Gap> merged = new ArrayList<>();
        for (TopicLink.Gap gap : Stream.concat(gaps.stream(), Stream.of(added))
                .sorted(Comparator.comparingLong(TopicLink.Gap::fromOffset))
                .toList()) {
            boolean overlaps = !merged.isEmpty() && merged.getLast().toOffset() >= gap.fromOffset();
            merged.add(overlaps ? spanning(merged.removeLast(), gap) : gap);
        }
        if (merged.size() > GAPS_MAX) {
            merged.addFirst(spanning(merged.removeFirst(), merged.removeFirst()));
        }
        return new MirrorHold(sourceStartOffset, neededFromOffset, merged);
    }

    private static TopicLink.Gap spanning(TopicLink.Gap first, TopicLink.Gap second) {
        return new TopicLink.Gap(first.fromOffset(), Math.max(first.toOffset(), second.toOffset()));
    }
}
