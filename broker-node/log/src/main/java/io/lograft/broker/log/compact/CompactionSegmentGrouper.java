package io.lograft.broker.log.compact;

import java.util.ArrayList;
import java.util.List;

/** Decides which adjacent segments a compaction merges into one. Pure. */
public final class CompactionSegmentGrouper {
    private CompactionSegmentGrouper() {}

    /**
     * Splits the segments into consecutive groups. Each fits into one segment at its current size, and its offsets fit
     * into an index's relative offsets.
     */
    public static List<List<CompactionSegmentInfo>> of(List<CompactionSegmentInfo> segments, int segmentBytes) {
        List<List<CompactionSegmentInfo>> groups = new ArrayList<>();
        List<CompactionSegmentInfo> group = new ArrayList<>();
        long bytes = 0;
        for (CompactionSegmentInfo segment : segments) {
            boolean fits = group.isEmpty()
                    || (bytes + segment.sizeBytes() <= segmentBytes
                            && segment.nextOffset() - 1 - group.getFirst().baseOffset() <= Integer.MAX_VALUE);
            if (!fits) {
                groups.add(List.copyOf(group));
                group.clear();
                bytes = 0;
            }
            group.add(segment);
            bytes += segment.sizeBytes();
        }
        if (!group.isEmpty()) {
            groups.add(List.copyOf(group));
        }
        return groups;
    }
}
