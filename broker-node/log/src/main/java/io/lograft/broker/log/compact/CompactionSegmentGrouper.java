package io.lograft.broker.log.compact;

import java.util.ArrayList;
import java.util.List;

/**
 * Decides which adjacent segments a compaction merges into one. A merge writes all of its segments, so a large one takes
 * part only once its neighbours have half of its size. The bytes written then follow the new bytes. Pure.
 */
public final class CompactionSegmentGrouper {
    /** Writing a segment of this size again costs less than keeping one more segment. */
    private static final int SMALL_BYTES_MAX = 64 << 10;

    private CompactionSegmentGrouper() {}

    /**
     * Splits the segments into consecutive groups. Each fits into one segment at its current size, and its offsets fit
     * into an index's relative offsets.
     */
    public static List<List<CompactionSegmentInfo>> of(List<CompactionSegmentInfo> segments, int segmentBytes) {
        int smallBytes = Math.min(SMALL_BYTES_MAX, segmentBytes / 4);
        List<List<CompactionSegmentInfo>> groups = new ArrayList<>();
        int first = 0;
        long bytes = 0;
        for (int i = 0; i < segments.size(); i++) {
            CompactionSegmentInfo segment = segments.get(i);
            boolean fits = bytes + segment.sizeBytes() <= segmentBytes
                    && segment.nextOffset() - 1 - segments.get(first).baseOffset() <= Integer.MAX_VALUE;
            if (!fits) {
                addBalanced(segments.subList(first, i), smallBytes, groups);
                first = i;
                bytes = 0;
            }
            bytes += segment.sizeBytes();
        }
        addBalanced(segments.subList(first, segments.size()), smallBytes, groups);
        return groups;
    }

    /** Adds segments that fit into one as a group, or splits them around a segment that has most of their bytes. */
    private static void addBalanced(
            List<CompactionSegmentInfo> segments, int smallBytes, List<List<CompactionSegmentInfo>> groups) {
        if (segments.isEmpty()) {
            return;
        }
        int largest = 0;
        long bytes = 0;
        for (int i = 0; i < segments.size(); i++) {
            bytes += segments.get(i).sizeBytes();
            largest = segments.get(i).sizeBytes() > segments.get(largest).sizeBytes() ? i : largest;
        }
        long largestBytes = segments.get(largest).sizeBytes();
        if (largestBytes <= Math.max(smallBytes, 2 * (bytes - largestBytes))) {
            groups.add(List.copyOf(segments));
            return;
        }
        addBalanced(segments.subList(0, largest), smallBytes, groups);
        groups.add(List.of(segments.get(largest)));
        addBalanced(segments.subList(largest + 1, segments.size()), smallBytes, groups);
    }
}
