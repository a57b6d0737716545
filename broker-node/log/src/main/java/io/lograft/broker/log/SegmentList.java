package io.lograft.broker.log;

import io.lograft.broker.log.io.LogFile;
import io.lograft.broker.log.state.EpochHistory;
import java.io.IOException;
import java.util.List;

/** Finds segments and batches by their offsets, in the list of a log's segments. */
final class SegmentList {

    private SegmentList() {}

    interface BatchVisitor {
        /** Visits the walker's current batch or damaged range, which is in this file. */
        void visit(SegmentWalker walker, LogFile file) throws IOException;
    }

    /** Visits the batches and damaged ranges that overlap these offsets, and notes the damage in its segments. */
    static void forEachBatch(List<Segment> segments, long from, long end, BatchVisitor visitor) throws IOException {
        long next = Math.max(from, segments.getFirst().baseOffset());
        while (next < end) {
            Segment segment = segmentOf(segments, next);
            SegmentWalker walker = segment.view().walk(next, EpochHistory.EMPTY).seek(next);
            do {
                if (walker.isAtDamage()) {
                    segment.addDamage(walker.damage());
                }
                visitor.visit(walker, segment.log());
            } while (walker.nextOffset() < end && walker.next());
            next = segment.nextOffset();
        }
    }

    static SegmentView viewOf(List<Segment> segments, long offset) {
        return segmentOf(segments, offset).view();
    }

    static Segment segmentOf(List<Segment> segments, long offset) {
        for (int i = segments.size() - 1; i > 0; i--) {
            if (segments.get(i).baseOffset() <= offset) {
                return segments.get(i);
            }
        }
        return segments.getFirst();
    }
}
