package io.lograft.broker.log;

import io.lograft.broker.log.io.LogFile;
import io.lograft.broker.log.state.EpochHistory;
import io.lograft.record.BatchHeader;
import java.io.IOException;
import java.util.List;

/** Walks over the batches in a log's segments, and rebuilds the leader epochs from them. */
final class LeaderEpochReplay {

    private final EpochHistory written;
    private EpochHistory history;
    /** The damage since the last intact batch, whose epochs are not known yet; null for none. */
    private CorruptLogException unresolved;

    private LeaderEpochReplay(EpochHistory history, EpochHistory written) {
        this.history = history;
        this.written = written;
    }

    /**
     * Extends a history by the batches that begin between two offsets.
     *
     * @param written the history in the checkpoint file, which may tell where epochs begin within damaged ranges
     * @throws CorruptLogException if damage hides where an epoch begins
     */
    static EpochHistory replayEpochs(
            List<Segment> segments, EpochHistory history, EpochHistory written, long from, long end)
            throws IOException {
        LeaderEpochReplay replay = new LeaderEpochReplay(history, written);
        forEachBatch(segments, from, end, (walker, file) -> replay.take(walker, file, from));
        if (replay.unresolved != null) {
            throw replay.unresolved;
        }
        return replay.history;
    }

    private void take(SegmentWalker walker, LogFile file, long from) throws CorruptLogException {
        if (walker.isAtDamage() && walker.damage().placeholderEpoch().isEmpty()) {
            unresolved = unresolved == null ? walker.damage().exception(file) : unresolved;
            return;
        }
        BatchHeader batch = walker.header();
        int epoch = batch.leaderEpoch();
        if (batch.baseOffset() < from) {
            return;
        }
        if (epoch < history.lastEpoch()) {
            throw new CorruptLogException(
                    file.path(),
                    walker.nextPosition() - batch.sizeBytes(),
                    batch.baseOffset(),
                    "leader epoch " + epoch + " after " + history.lastEpoch());
        }
        if (unresolved != null && epoch != history.lastEpoch()) {
            history = historyAcrossDamage(batch);
        }
        unresolved = null;
        history = history.appended(epoch, batch.baseOffset());
    }

    private EpochHistory historyAcrossDamage(BatchHeader next) throws CorruptLogException {
        if (next.leaderEpoch() == 0) {
            return history.appended(0, unresolved.offset());
        }
        EpochHistory claimed = written.truncatedTo(next.baseOffset() + 1);
        if (!claimed.continues(history) || claimed.lastEpoch() != next.leaderEpoch()) {
            throw unresolved;
        }
        return claimed;
    }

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
