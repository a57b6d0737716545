package io.lograft.broker.log;

import io.lograft.broker.log.compact.CompactionCheckpoint;
import io.lograft.broker.log.compact.CompactionPolicy;
import io.lograft.broker.log.compact.CompactionSegmentInfo;
import io.lograft.broker.log.compact.TombstoneHold;
import io.lograft.broker.log.config.CleanupConfig;
import io.lograft.broker.log.io.FileDeletionTask;
import io.lograft.broker.log.state.SourceLogState;
import io.lograft.model.Deletion;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** Tracks how far a log is compacted, and swaps compacted segments in. Owned by the partition loop. */
final class CompactionProgressTracker {
    private final PartitionFiles files;
    private final CompactionCheckpointFiles checkpointFiles;
    private final TombstoneHold hold = new TombstoneHold();
    /** The stored checkpoint, which any thread may read. It is published before a swap removes tombstones, unlike the log's view. */
    private volatile CompactionCheckpoint view;

    private long nextHorizonMs;
    private long truncationsBefore;
    private long markersGoneBelow;

    /** The batches below this offset are compacted when they arrive. It is 0 again once the checkpoint says so. */
    private long inheritedCleanedTo;

    private long inheritedHorizonMs = Long.MAX_VALUE;
    /** Whether the renames of a compacted segment are not yet durable. */
    private boolean hasUnsyncedRenames;
    /** Whether a repair has changed the log since the running compaction began. */
    private boolean isOutdated;

    /** Whether one of the checkpoint's two files may be damaged, missing or outdated. */
    private boolean lacksCopy;

    /** The end of the compacted batches that the last run did not reach, so that their horizons are unknown; or 0. */
    private long horizonsUnknownBelow;

    /** The offset to which another replica needs this one to be compacted. */
    private long requestedCleanedTo;

    /** If both files of the checkpoint are lost, any tombstone below the log end is taken to be gone. */
    CompactionProgressTracker(PartitionFiles files, long logEndOffset) throws IOException {
        this.files = files;
        this.checkpointFiles = new CompactionCheckpointFiles(files);
        this.view = checkpointFiles.read().orElse(CompactionCheckpoint.NOTHING.withTombstonesGoneBelow(logEndOffset));
        this.lacksCopy = checkpointFiles.differ();
        // Logs compacted by the first version have no stored horizon. The next run computes it.
        this.nextHorizonMs = view.cleanedTo() == 0 ? Long.MAX_VALUE : checkpointFiles.readTombstoneHorizon();
    }

    Optional<CompactionPolicy.Plan> plan(List<SegmentView> sealed, long stableEnd, CleanupConfig cleanup, long nowMs) {
        if (!cleanup.compacts() || !cleanup.allows(Deletion.COMPACTION)) {
            return Optional.empty();
        }
        List<CompactionSegmentInfo> shapes =
                sealed.stream().map(Compaction::shapeOf).toList();
        CompactionPolicy.Plan plan = CompactionPolicy.plan(
                shapes,
                stableEnd,
                Math.max(view.cleanedTo(), Math.min(inheritedCleanedTo, stableEnd)),
                cleanup.compaction(),
                nowMs);
        long horizonMs = hold.releases(nextHorizonMs) ? nextHorizonMs : Long.MAX_VALUE;
        boolean reachesUnknownHorizons = horizonsUnknownBelow > 0 && plan.end() >= horizonsUnknownBelow;
        return Optional.of(
                plan.orOnceTombstonesMayGo(reachesUnknownHorizons ? 0 : horizonMs, cleanup.passedHorizonMs(nowMs))
                        .orToReach(requestedCleanedTo));
    }

    /**
     * Swaps in a compacted segment. Returns false and changes nothing if the segments that it replaces are no longer in
     * the log.
     */
    boolean swapIn(
            Compaction.Replacement replacement, List<Segment> segments, List<FileDeletionTask> discarded, long nowMs)
            throws IOException {
        List<Segment> old = replacement.old();
        int first = segments.indexOf(old.getFirst());
        int end = first + old.size();
        if (isOutdated
                || first < 0
                || end >= segments.size()
                || !segments.subList(first, end).equals(old)) {
            return false;
        }
        // The checkpoint has to record the loss of tombstones before the swap removes them.
        store(view.withTombstonesGoneBelow(replacement.tombstonesGoneBelow()));
        markersGoneBelow = Math.max(markersGoneBelow, replacement.markersGoneBelow());
        Segment placed = replacement.swapIn(nowMs);
        placed.lastAppendAt(old.getLast().retained().lastAppendMs());
        hasUnsyncedRenames = true;
        for (Segment segment : old) {
            discarded.add(() -> segment.files().deleteDiscarded(PartitionFiles.REPLACED_SUFFIX));
        }
        segments.subList(first, end).clear();
        segments.add(first, placed);
        return true;
    }

    /** A compaction begins, at this count of truncations. */
    void begin(long truncations) {
        truncationsBefore = truncations;
        isOutdated = false;
    }

    /** Prepares for a repair, after which the log has this checkpoint. A running compaction no longer counts. */
    void beginRepair(CompactionCheckpoint next) throws IOException {
        isOutdated = true;
        hold.compacted(0);
        inheritedCleanedTo = 0;
        syncRenames();
        store(next);
    }

    /** A compaction has finished; where the log was truncated meanwhile it may have to be done again. */
    void compacted(Compaction.Result result, long truncations) throws IOException {
        if (isOutdated) {
            return;
        }
        // A run for tombstones may end below the progress that a copy has inherited.
        storeProgress(
                Math.max(view.cleanedTo(), truncations == truncationsBefore ? result.cleanedTo() : 0),
                result.nextHorizonMs());
        horizonsUnknownBelow = result.cleanedTo() < view.cleanedTo() ? view.cleanedTo() : 0;
        hold.compacted(result.heldBelow());
    }

    private void storeProgress(long cleanedTo, long horizonMs) throws IOException {
        if (view.equals(CompactionCheckpoint.NOTHING)) {
            // The checkpoint comes first, because a horizon without one is taken for damage.
            checkpointFiles.write(view);
        }
        if (horizonMs != nextHorizonMs || view.cleanedTo() == 0) {
            checkpointFiles.writeTombstoneHorizon(horizonMs);
            nextHorizonMs = horizonMs;
        }
        store(view.cleanedTo(cleanedTo));
    }

    /**
     * Takes over how far the source of the next batches is compacted. Only an empty log can gain by that: records that it
     * already has may be superseded by those that come.
     */
    void inherit(SourceLogState source, long firstOffset, long endOffset) {
        if (firstOffset == endOffset) {
            inheritedCleanedTo = source.cleanedTo() > endOffset ? source.cleanedTo() : 0;
            inheritedHorizonMs = source.tombstoneHorizonMs();
        } else if (endOffset < inheritedCleanedTo) {
            inheritedCleanedTo = Math.clamp(source.cleanedTo(), endOffset, inheritedCleanedTo);
            inheritedHorizonMs = Math.min(inheritedHorizonMs, source.tombstoneHorizonMs());
        }
    }

    private boolean isInheritedComplete(long flushedOffset) {
        return inheritedCleanedTo > 0 && inheritedCleanedTo <= flushedOffset;
    }

    boolean isStoreDue(long flushedOffset) {
        return lacksCopy || isInheritedComplete(flushedOffset);
    }

    /** Replaces a lost file of the checkpoint, and stores the inherited progress once all of its batches are durable. */
    void storeIfDue(long flushedOffset) throws IOException {
        store(view);
        if (isInheritedComplete(flushedOffset)) {
            storeProgress(Math.max(view.cleanedTo(), inheritedCleanedTo), Math.min(nextHorizonMs, inheritedHorizonMs));
            inheritedCleanedTo = 0;
        }
    }

    TombstoneHold hold() {
        return hold;
    }

    void requestCleanedTo(long offset) {
        requestedCleanedTo = Math.max(requestedCleanedTo, offset);
    }

    long requestedCleanedTo() {
        return requestedCleanedTo;
    }

    long nextHorizonMs() {
        return nextHorizonMs;
    }

    /** Any thread. */
    CompactionCheckpoint checkpoint() {
        return view;
    }

    long markersGoneBelow() {
        return markersGoneBelow;
    }

    boolean hasUnsyncedRenames() {
        return hasUnsyncedRenames;
    }

    /**
     * Makes pending renames durable. Must be called before other segments are added or removed, because until then a
     * recovery may repeat the swap.
     */
    void syncRenames() throws IOException {
        if (hasUnsyncedRenames) {
            files.store().syncDirectory(files.directory());
            hasUnsyncedRenames = false;
        }
    }

    void beginTruncation(long endOffset) throws IOException {
        beginTruncation(endOffset, 0);
    }

    /**
     * Prepares for a truncation to this offset, after which the log is refilled by a leader that lacks tombstones below
     * {@code tombstonesGoneBelow}.
     */
    void beginTruncation(long endOffset, long tombstonesGoneBelow) throws IOException {
        syncRenames();
        inheritedCleanedTo = Math.min(inheritedCleanedTo, endOffset);
        requestedCleanedTo = 0;
        hold.compacted(0);
        store(view.truncatedTo(endOffset).withTombstonesGoneBelow(tombstonesGoneBelow));
    }

    private void store(CompactionCheckpoint next) throws IOException {
        if (lacksCopy || !next.equals(view)) {
            // A write that fails may have replaced one of the files.
            lacksCopy = true;
            checkpointFiles.write(next);
            view = next;
            lacksCopy = false;
        }
    }
}
