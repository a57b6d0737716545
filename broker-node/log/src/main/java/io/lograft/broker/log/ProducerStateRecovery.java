package io.lograft.broker.log;

import io.lograft.broker.budget.ProducerStateBudget;
import io.lograft.broker.log.damage.ProducerStateGap;
import io.lograft.broker.log.io.DiskFullException;
import io.lograft.broker.log.state.AbortIndex;
import io.lograft.broker.log.state.AbortedTransaction;
import io.lograft.broker.log.state.ProducerStates;
import io.lograft.broker.log.state.SegmentSummary;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Rebuilds the producer states and each segment's aborted transactions when a log is opened. An instance is used only
 * once.
 *
 * <p>A producer snapshot records the count (possibly zero) and the checksum of a segment's aborted transactions. The
 * segment's {@code .txnindex} file is trusted only as far as these two values confirm it. The remaining aborted
 * transactions are found by rereading the log.
 *
 * <p>A segment has no aborts if it was compacted after its summary. Nor has one of an older version, whose snapshot has
 * no summary and no transactional producer, and which has no index.
 */
final class ProducerStateRecovery {
    private final PartitionFiles files;
    private final List<Segment> segments;
    private final ProducerSnapshotFiles snapshots;
    private final ProducerStateBudget budget;
    private final long nowMs;
    private final List<ProducerStateGap> gaps = new ArrayList<>();
    /** The last replay for a segment's aborts, which the next segment's may continue; null before the first. */
    private ProducerStateRebuilder older;

    ProducerStateRecovery(
            PartitionFiles files,
            List<Segment> segments,
            ProducerSnapshotFiles snapshots,
            ProducerStateBudget budget,
            long nowMs) {
        this.files = files;
        this.segments = segments;
        this.snapshots = snapshots;
        this.budget = budget;
        this.nowMs = nowMs;
    }

    /** Gives each segment its aborts, and returns the producer states at the log end. */
    ProducerStates run(long highWatermark) throws IOException {
        long end = segments.getLast().nextOffset();
        ProducerStateRebuilder newest = ProducerStateRebuilder.before(files, segments, budget, end, nowMs);
        long replayedFrom = newest.offset();
        for (Segment segment : segments) {
            long needed = Math.min(segment.nextOffset(), replayedFrom);
            if (needed > segment.baseOffset()) {
                replay(segment, restore(segment, needed), needed);
            }
        }
        newest.advanceTo(end).forEach(this::add);
        gaps.addAll(newest.gaps());
        ProducerStates producers = newest.producers();
        if (highWatermark < replayedFrom && producers.hasTransactions()) {
            // A snapshot does not tell which transactions have ended above the high watermark.
            ProducerStateRebuilder uncommitted =
                    ProducerStateRebuilder.before(files, segments, budget, highWatermark, nowMs);
            uncommitted.advanceTo(end);
            producers.takeEndedTransactions(uncommitted.producers(), end);
            // The replay has lost track of the transactions that were open at any damage.
            uncommitted.gaps().stream()
                    .mapToLong(ProducerStateGap::doubtfulFrom)
                    .min()
                    .ifPresent(from -> producers.keepUnstable(from, end));
        }
        deleteStale();
        saveRebuilt();
        return producers;
    }

    /** Takes a segment's aborts below an offset from its files; returns the offset below which it has them all. */
    private long restore(Segment segment, long needed) throws IOException {
        Optional<SegmentSummary> summary = snapshots.summaryAt(needed);
        if (summary.isEmpty()) {
            // Older versions wrote snapshots without a summary, and their segments need not be read at each start.
            boolean isPlain = !files.store().exists(files.path(segment.baseOffset(), PartitionFiles.ABORTS_SUFFIX))
                    && snapshots
                            .producersAt(needed)
                            .filter(known -> known.stream().noneMatch(ProducerStates.Entry::isTransactional))
                            .isPresent();
            return isPlain ? needed : segment.baseOffset();
        }

        boolean isOfSegment = summary.get().baseOffset() == segment.baseOffset();
        Optional<AbortIndex> index = isOfSegment
                ? new AbortIndexFiles(files)
                        .read(segment.baseOffset(), summary.get().aborts())
                : Optional.empty();
        index.ifPresent(segment::restoreAborts);
        return index.isPresent() || isCompactedSince(segment, summary.get()) ? needed : segment.baseOffset();
    }

    /**
     * Returns true if the segment was compacted after this summary. It then has no aborted records, nor have the
     * segments before it. The size of a damaged segment proves nothing.
     */
    private boolean isCompactedSince(Segment segment, SegmentSummary summary) {
        return segment != segments.getLast()
                && segment.damage().isEmpty()
                && summary.nextOffset() == segment.nextOffset()
                && (summary.baseOffset() != segment.baseOffset() || summary.sizeBytes() != segment.sizeBytes());
    }

    private void replay(Segment segment, long from, long end) throws IOException {
        if (from == end) {
            return;
        }
        if (older == null || older.offset() != from) {
            older = ProducerStateRebuilder.before(files, segments, budget, from, nowMs);
            older.advanceTo(from);
        }
        older.advanceTo(end).forEach(segment::aborted);
        gaps.addAll(older.gaps());
    }

    /** Returns the damaged ranges whose batches the result of {@link #run} lacks. */
    List<ProducerStateGap> gaps() {
        return gaps;
    }

    private void add(AbortedTransaction aborted) {
        SegmentList.segmentOf(segments, aborted.markerOffset()).aborted(aborted);
    }

    /** Deletes transaction indexes that a crash has left for removed segments or markers. */
    private void deleteStale() throws IOException {
        for (long base : files.offsets(PartitionFiles.ABORTS_SUFFIX)) {
            String path = files.path(base, PartitionFiles.ABORTS_SUFFIX);
            Segment segment = SegmentList.segmentOf(segments, base);
            if (segment.baseOffset() != base) {
                files.store().delete(path);
            } else if (files.store().sizeBytes(path) != (long) segment.abortCount() * AbortIndex.ENTRY_BYTES) {
                files.store().delete(path);
                segment.abortsLost();
            }
        }
    }

    private void saveRebuilt() throws IOException {
        try {
            for (Segment segment : segments) {
                segment.writeAborts();
            }
        } catch (DiskFullException notNeeded) {
            return; // The next start reads the markers again.
        }
    }
}
