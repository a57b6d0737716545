package io.lograft.broker.log;

import io.lograft.broker.budget.ProducerStateBudget;
import io.lograft.broker.log.io.DiskFullException;
import io.lograft.broker.log.io.FileDeletionTask;
import io.lograft.broker.log.state.ProducerSnapshotCodec;
import io.lograft.broker.log.state.ProducerStates;
import java.io.IOException;
import java.util.List;

/**
 * Tracks a partition's log start offset, both the current value and the value that is durable on disk, and removes the
 * segments below it.
 *
 * <p>A truncation makes this log's offsets in the log directory's checkpoint files out of date. So this class stores
 * the truncation offset in a file, which caps the checkpointed offsets until the next checkpoint is written. Owned by
 * the partition loop.
 */
final class LogStartOffsetTracker {
    private final PartitionFiles files;
    private final ProducerStateBudget producerBudget;
    private final FirstSegmentMark firstSegment;
    private long offset;
    private long recorded;
    private boolean hasTruncationPoint;
    /** Whether the truncation point's file is deleted, but a power failure might bring it back. */
    private boolean isDeletionUnsynced;

    private boolean hasLostProducers;

    LogStartOffsetTracker(PartitionFiles files, LogLoader.Opened opened, ProducerStateBudget producerBudget)
            throws IOException {
        this.files = files;
        this.producerBudget = producerBudget;
        this.firstSegment = FirstSegmentMark.read(files);
        this.offset = opened.logStartOffset();
        this.recorded = opened.recordedLogStart();
        this.hasTruncationPoint = opened.hasTruncationPoint();
        this.hasLostProducers = new LostProducersMark(files).exists();
    }

    long offset() {
        return offset;
    }

    void moveTo(long newOffset) {
        offset = newOffset;
    }

    boolean hasLostProducers() {
        return hasLostProducers;
    }

    /** The log starts over here, with its leader's producer states. */
    void startedOver(long newOffset) throws IOException {
        offset = newOffset;
        firstSegment.delete();
        if (hasLostProducers) {
            new LostProducersMark(files).delete();
            hasLostProducers = false;
        }
    }

    /**
     * Takes the segments wholly below the log start out of the log, once they are flushed and a snapshot has their
     * producer states; until then the caller has to retry. False if nothing was taken out.
     */
    boolean drop(List<Segment> segments, LogFlushTracker flushTracker, List<FileDeletionTask> discarded)
            throws IOException {
        int kept = 0;
        while (kept + 1 < segments.size() && segments.get(kept + 1).baseOffset() <= offset) {
            kept++;
        }
        long base = segments.get(kept).baseOffset();
        if (kept == 0 || !flushTracker.isDurableBelow(base) || !keepProducers(flushTracker, segments, base)) {
            return false;
        }
        if (recorded < base) {
            firstSegment.raiseTo(base);
        }
        for (int i = 0; i < kept; i++) {
            Segment dropped = segments.removeFirst();
            flushTracker.forget(dropped);
            dropped.discard(PartitionFiles.DISCARDED_SUFFIX);
            discarded.add(new Dropped(dropped));
        }
        flushTracker.startsAt(base);
        return true;
    }

    /** The files of a segment that retention or a deletion of records took out of the log. */
    private record Dropped(Segment segment) implements FileDeletionTask {
        @Override
        public void run() throws IOException {
            segment.files().deleteDiscarded(PartitionFiles.DISCARDED_SUFFIX);
        }

        @Override
        public long recordBytes() {
            return segment.sizeBytes();
        }
    }

    /** Ensures that a producer snapshot exists at a segment's base offset, for a restart without the records below. */
    private boolean keepProducers(LogFlushTracker flushTracker, List<Segment> segments, long base) throws IOException {
        try {
            if (!flushTracker.keepSnapshot(base)) {
                long nowMs = segments.getFirst().retained().lastAppendMs();
                ProducerStates known = ProducerStateRebuilder.statesAt(files, segments, producerBudget, base, nowMs);
                ProducerSnapshotFiles.write(files, base, ProducerSnapshotCodec.encode(known.entries()));
            }
            return true;
        } catch (DiskFullException full) {
            return false;
        }
    }

    /** Returns the durable log start. After a restart, the log starts there or later. */
    long recorded() {
        return recorded;
    }

    /** Records durably that the checkpoints do not count beyond this offset. */
    void beginTruncation(long point) throws IOException {
        new TruncationPointFile(files).lowerTo(point);
        hasTruncationPoint = true;
        recorded = Math.min(recorded, point);
    }

    boolean blocksToCheckpoint(long startOffset) {
        return firstSegment.isCoveredBy(startOffset)
                || (startOffset > recorded && (hasTruncationPoint || isDeletionUnsynced));
    }

    /** A checkpoint was written durably since the last truncation, with this log start. */
    void checkpointed(long startOffset) throws IOException {
        if (hasTruncationPoint) {
            new TruncationPointFile(files).delete();
            hasTruncationPoint = false;
            isDeletionUnsynced = true;
        }
        if (startOffset > recorded && isDeletionUnsynced) {
            files.store().syncDirectory(files.directory());
            isDeletionUnsynced = false;
        }
        recorded = Math.max(recorded, startOffset);
        if (firstSegment.isCoveredBy(recorded)) {
            firstSegment.delete();
        }
    }
}
