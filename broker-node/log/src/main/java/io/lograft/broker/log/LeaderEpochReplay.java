package io.lograft.broker.log;

import io.lograft.broker.invariant.Check;
import io.lograft.broker.log.state.EpochHistory;
import io.lograft.record.BatchHeader;
import java.io.IOException;
import java.util.List;

/** Walks over the batch headers in a log's segments, and rebuilds the leader epochs from them. */
final class LeaderEpochReplay {

    private LeaderEpochReplay() {}

    /** Extends a history by the batches that begin between two offsets. */
    static EpochHistory replayEpochs(List<Segment> segments, EpochHistory history, long from, long end)
            throws IOException {
        EpochHistory[] result = {history};
        forEachBatch(segments, from, end, (scanner, file) -> {
            BatchHeader batch = scanner.header();
            if (batch.baseOffset() < from) {
                return;
            }
            int epoch = batch.leaderEpoch();
            if (epoch < result[0].lastEpoch()) {
                throw new CorruptLogException(
                        file,
                        scanner.position(),
                        batch.baseOffset(),
                        "leader epoch " + epoch + " after " + result[0].lastEpoch());
            }
            if (epoch != result[0].lastEpoch()) {
                result[0] = result[0].appended(epoch, batch.baseOffset());
            }
        });
        return result[0];
    }

    interface BatchVisitor {
        /** Visits the scanner's current batch, which is in the named file. */
        void visit(SegmentBatchScanner scanner, String file) throws IOException;
    }

    /** Visits the batches between two offsets, including one that begins before {@code from} and spans it. */
    static void forEachBatch(List<Segment> segments, long from, long end, BatchVisitor visitor) throws IOException {
        long next = Math.max(from, segments.getFirst().baseOffset());
        while (next < end) {
            SegmentView segment = viewOf(segments, next);
            SegmentBatchScanner scanner = segment.seek(next);
            boolean hasMore = true;
            while (hasMore && scanner.header().baseOffset() < end) {
                if (scanner.header().nextOffset() > from) {
                    visitor.visit(scanner, segment.log().path());
                }
                hasMore = scanner.nextHeader();
            }
            if (scanner.damage() != null) {
                throw scanner.corruption();
            }
            Check.that(segment.nextOffset() > next, segment.log().path() + " has no batch from " + next);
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
