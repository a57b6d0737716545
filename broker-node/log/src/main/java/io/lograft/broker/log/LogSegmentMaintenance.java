package io.lograft.broker.log;

import io.lograft.broker.log.compact.CompactionCheckpoint;
import io.lograft.broker.log.compact.CompactionPolicy;
import io.lograft.broker.log.compact.CompactionTransactionState;
import io.lograft.broker.log.config.CleanupConfig;
import io.lograft.broker.log.damage.KnownDamage;
import io.lograft.broker.log.io.FileDeletionTask;
import io.lograft.broker.log.state.SourceLogState;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * Rolls a log's segments by age, and removes or replaces old ones for retention and compaction. {@link PartitionLog}
 * documents the operations. Owned by the partition loop.
 */
final class LogSegmentMaintenance {

    /** Keeps the answer to a follower small. Beyond this, a copy expires its producers by their append times alone. */
    private static final int PRODUCERS_SENT_MAX = 500_000;

    /** How often the files of closed segments that were used meanwhile are released. */
    private static final long RELEASE_INTERVAL_MS = 600_000;

    private final PartitionLogState contents;
    private final CompactionProgressTracker compactions;
    private final PartitionFiles files;
    private final LogStartOffsetTracker start;
    private final LogFlushTracker flushTracker;
    private final List<FileDeletionTask> discarded = new ArrayList<>();
    private LongSupplier markersNeededFrom = () -> Long.MAX_VALUE;

    private long compactingBelow;
    private boolean isCopying;
    /** When closed segments were last released; -1 before the first tick. */
    private long releasedAtMs = -1;

    /** The segment whose records below the log start are to be erased. It counts only while it is the first one. */
    private Segment toErase;

    LogSegmentMaintenance(PartitionLogState contents, CompactionProgressTracker compactions) {
        this.contents = contents;
        this.files = contents.files();
        this.start = contents.start();
        this.flushTracker = contents.flushTracker();
        this.compactions = compactions;
    }

    boolean advanceLogStart(long offset) throws IOException {
        long end = contents.active().nextOffset();
        long target = Math.min(offset, end);
        if (target <= start.offset()) {
            return false;
        }
        contents.startAt(target);
        dropBelowStart();
        contents.publish();
        return true;
    }

    boolean tick(long nowMs) throws IOException {
        // The steps that free space come first.
        boolean hasExpired =
                contents.tail().expire(nowMs - contents.config().tail().age().toMillis());
        if (dropBelowStart() || hasExpired) {
            contents.publish();
        }
        if (contents.appendTimes().isSaveDue(nowMs)) {
            contents.appendTimes().save();
        }
        boolean rolls = isRollDue(nowMs);
        if (rolls) {
            contents.roll();
            dropBelowStart();
            contents.publish();
        }
        compactions.storeIfDue(flushTracker.flushedOffset());
        if (isReleaseDue(nowMs)) {
            releasedAtMs = nowMs;
            contents.releaseClosedSegments();
        } else if (releasedAtMs < 0) {
            releasedAtMs = nowMs;
        }
        return rolls;
    }

    /** Returns for how long {@link #tick} has nothing to do while the log does not change. */
    long idleMs(long nowMs) {
        if (blocksToTick(nowMs) || contents.tail().holdsMemory()) {
            return 0;
        }
        long untilRollMs = contents.active().msUntilOlderThan(contents.config().rollAgeMs(), nowMs);
        long untilReleaseMs =
                contents.segments().size() > 1 ? RELEASE_INTERVAL_MS - Math.abs(nowMs - releasedAtMs) : Long.MAX_VALUE;
        return Math.min(
                Math.min(untilRollMs, untilReleaseMs), contents.appendTimes().idleMs(nowMs));
    }

    private boolean isReleaseDue(long nowMs) {
        return releasedAtMs >= 0
                && contents.segments().size() > 1
                && Math.abs(nowMs - releasedAtMs) >= RELEASE_INTERVAL_MS;
    }

    private boolean isRollDue(long nowMs) {
        boolean isSpent = !contents.active().isEmpty() && contents.active().nextOffset() <= start.offset();
        // An earlier version may have left a large segment in a coordinator's log that gets no more appends.
        boolean isOversized =
                contents.config().isOfCoordinator() && contents.active().sizeBytes() > contents.rollBytes();
        long requested = compactions.requestedCleanedTo();
        boolean isRequested = contents.active().baseOffset() < requested
                && requested <= contents.active().nextOffset();
        return isSpent
                || isRequested
                || isOversized
                || (toErase == contents.active() && !toErase.isEmpty())
                || contents.active().isOlderThan(contents.config().rollAgeMs(), nowMs);
    }

    boolean blocksToTick(long nowMs) {
        return blocksToStartAt(start.offset())
                || isRollDue(nowMs)
                || isReleaseDue(nowMs)
                || contents.appendTimes().isSaveDue(nowMs)
                || compactions.isStoreDue(flushTracker.flushedOffset());
    }

    boolean blocksToStartAt(long offset) {
        List<Segment> segments = contents.segments();
        return compactions.hasUnsyncedRenames()
                || (segments.size() > 1 && segments.get(1).baseOffset() <= offset);
    }

    private boolean dropBelowStart() throws IOException {
        compactions.syncRenames();
        int countBefore = contents.segments().size();
        try {
            return start.drop(contents.segments(), flushTracker, discarded);
        } finally {
            // A full disk may have stopped the drop halfway.
            if (contents.segments().size() != countBefore) {
                contents.segmentsChanged();
            }
        }
    }

    SourceLogState stateForCopy(long fromOffset, long timesFrom) {
        long end = contents.active().nextOffset();
        boolean tellsProducers = fromOffset < end
                && !start.hasLostProducers()
                && contents.damage().known().isEmpty()
                && contents.producers().count() <= PRODUCERS_SENT_MAX;
        return new SourceLogState(
                contents.appendTimes().times().from(timesFrom),
                tellsProducers ? end : 0,
                tellsProducers ? contents.producers().appendTimesFrom(fromOffset) : Map.of(),
                compactions.checkpoint().cleanedTo(),
                compactions.nextHorizonMs());
    }

    /** Makes sure that the source's state is not applied to batches that do not come from there. */
    void endCopy() {
        if (isCopying) {
            inherit(SourceLogState.UNKNOWN);
            isCopying = false;
        }
    }

    void inherit(SourceLogState source) {
        isCopying = true;
        contents.appendTimes().inherit(source, contents.config());
        compactions.inherit(
                source,
                contents.segments().getFirst().baseOffset(),
                contents.active().nextOffset());
    }

    void requestErasure() {
        toErase = contents.segments().getFirst();
    }

    /** A coordinator's log has a plan even without a closed segment, because the compactor watches it for the next one. */
    boolean mayHaveCompactionPlan() {
        boolean hasSegments =
                contents.segments().size() > 1 || contents.config().isOfCoordinator();
        return toErase == contents.segments().getFirst()
                || (hasSegments && contents.config().cleanup().compacts());
    }

    Optional<CompactionPolicy.Plan> compactionPlan(long highWatermark, long nowMs) {
        KnownDamage damage = contents.damage().known();
        // Compaction must not pass damage: it would remove tombstones that the damaged records still need.
        long intactEnd = damage.firstDoubtfulOffset();
        if (damage.firstFilledGap().isPresent()) {
            return Optional.empty();
        }
        long stableEnd = Math.min(contents.producers().lastStableOffset(highWatermark), flushTracker.recoveryPoint());
        if (canEraseBelow(Math.min(stableEnd, intactEnd))) {
            return Optional.of(CompactionPolicy.Plan.ofErasure(Compaction.shapeOf(toErase.view()), start.offset()));
        }
        return compactions
                .plan(
                        contents.sealed().views(),
                        Math.min(Math.min(stableEnd, intactEnd), heldFrom(nowMs)),
                        contents.config().cleanup(),
                        nowMs)
                .filter(plan -> damage.isEmpty() || plan.end() > plan.dirtyFrom());
    }

    private long heldFrom(long nowMs) {
        CleanupConfig cleanup = contents.config().cleanup();
        return cleanup.compacts() && cleanup.hold().isActive()
                ? CompactionPolicy.heldFrom(
                        contents.retained(), compactions.checkpoint().cleanedTo(), cleanup, nowMs)
                : Long.MAX_VALUE;
    }

    /** The log start must be durable, or a restart could bring it back into the erased records. */
    private boolean canEraseBelow(long endOffset) {
        return toErase == contents.segments().getFirst()
                && toErase != contents.active()
                && toErase.nextOffset() <= endOffset
                && toErase.view().damage().isEmpty()
                && start.offset() > toErase.baseOffset()
                && start.recorded() >= start.offset();
    }

    Compaction beginCompaction(CompactionPolicy.Plan plan, long nowMs, Compaction.Context context) {
        compactions.begin(contents.truncations());
        if (plan.isErasure()) {
            // If this run fails, the next retention check requests another.
            toErase = null;
        } else {
            compactingBelow = Math.max(compactingBelow, plan.end());
        }
        var sources = Compaction.sources(contents.segments(), contents.sealed().views(), plan.end());
        CompactionTransactionState transactions = new CompactionTransactionState(
                contents.view().aborted(contents.segments().getFirst().baseOffset(), plan.end()),
                contents.producers().neededBelow(plan.end()),
                compactions.checkpoint().tombstonesGoneBelow(),
                markersNeededFrom.getAsLong());
        return new Compaction(
                new Compaction.Input(
                        files,
                        contents.config(),
                        sources,
                        contents.epochs(),
                        plan,
                        transactions,
                        compactions.hold().appliedBelow(),
                        nowMs),
                context);
    }

    void keepMarkersFrom(LongSupplier offset) {
        markersNeededFrom = offset;
    }

    long markersGoneBelow() {
        return compactions.markersGoneBelow();
    }

    boolean replace(Compaction.Replacement replacement, long nowMs) throws IOException {
        boolean isPlaced = compactions.swapIn(replacement, contents.segments(), discarded, nowMs);
        if (isPlaced) {
            // The new segment has no index of aborts, so an aborted batch in memory would be read as committed.
            contents.tail().dropBelow(replacement.old().getLast().nextOffset());
        }
        contents.segmentsChanged();
        contents.publish();
        if (isPlaced) {
            // A snapshot at the log start may be all that is known of the producers before it.
            long from = Math.max(replacement.old().getFirst().baseOffset(), start.offset());
            flushTracker.merged(from, replacement.old().getLast().nextOffset());
        }
        return isPlaced;
    }

    void compacted(Compaction.Result result) throws IOException {
        if (!result.isErasure()) {
            compactions.compacted(result, contents.truncations());
        }
    }

    CompactionCheckpoint compactionCheckpoint() {
        return compactions.checkpoint();
    }

    long compactionReach() {
        return Math.max(compactingBelow, compactions.checkpoint().cleanedTo());
    }

    void discard(FileDeletionTask task) {
        discarded.add(task);
    }

    List<FileDeletionTask> takeDiscarded() {
        List<FileDeletionTask> taken = List.copyOf(discarded);
        discarded.clear();
        return taken;
    }
}
