package io.lograft.broker.log;

import io.lograft.broker.log.compact.CompactionCheckpoint;
import io.lograft.broker.log.damage.DamagePlaceholder;
import io.lograft.broker.log.damage.DamagedRange;
import io.lograft.broker.log.damage.GiveUpPlanner;
import io.lograft.broker.log.damage.KnownDamage;
import io.lograft.broker.log.damage.ProducerStateGap;
import io.lograft.broker.log.damage.RepairBatches;
import io.lograft.broker.log.io.DiskFullException;
import io.lograft.broker.log.state.ProducerStates;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import io.lograft.model.TopicPartition;
import io.lograft.record.BatchHeader;
import io.lograft.record.TransactionMarker;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.stream.Stream;

/**
 * Finds, lists and repairs the damaged offset ranges of one {@link PartitionLog}. A damaged range keeps its offsets, so the log
 * still takes appends and serves all other records. A repair has these steps, whatever has found the damage:
 *
 * <ol>
 *   <li>{@link #verify} determines the range, and {@link #record} makes it known to the log.
 *   <li>A {@link SegmentRebuild} collects its batches from other copies, and {@link #replace} swaps the segment.
 *   <li>{@link #replayProducers} corrects the producer states, if they were computed without the range.
 * </ol>
 *
 * <p>The methods need exclusive access to the log, unless they are marked "any thread". Those that throw may block. See {@code
 * docs/internals/repairs.md}.
 *
 * <p>Compaction does not pass a damaged range. After a repair from a less compacted source, it begins again at that
 * range. A follower that has missed tombstones and copies its whole log again first links its segments into a {@code
 * -damaged} folder, because its leader may be damaged.
 */
public final class LogDamage {
    /** The result of {@link #replace}. */
    public enum Replacement {
        DONE,
        /** The old segment is not flushed yet. The call must be repeated after a flush. */
        NOT_YET,
        /** The log has changed since the rebuild began. */
        OUTDATED
    }

    private final TopicPartition name;
    private final TopicId topicId;
    private final PartitionLogState contents;
    private final CompactionProgressTracker compactions;
    private final LogSegmentMaintenance maintenance;
    /** Null unless a replay is in progress. */
    private ProducerStateRepair replay;

    LogDamage(
            TopicPartition name,
            TopicId topicId,
            PartitionLogState contents,
            CompactionProgressTracker compactions,
            LogSegmentMaintenance maintenance) {
        this.name = name;
        this.topicId = topicId;
        this.contents = contents;
        this.compactions = compactions;
        this.maintenance = maintenance;
    }

    /** Returns everything that is known about the log's damage. Any thread. */
    public KnownDamage known() {
        return contents.view().damage();
    }

    /** Returns the ranges that clients cannot read, ascending. Any thread. */
    public List<DamagedRange> ranges() {
        LogView view = contents.view();
        return view.damage().from(view.logStartOffset());
    }

    /** Describes the known damage at this offset by its file, position and cause. Any thread. */
    public Optional<CorruptLogException> describe(long offset) {
        LogView view = contents.view();
        SegmentView segment = view.segment(view.segmentOf(offset));
        return segment.damageAt(offset).map(damage -> damage.exception(segment.log()));
    }

    // ---- finding damage

    /** Verifies about so many bytes of one segment from an offset on, and passes over any damage. Any thread. */
    public SegmentVerificationResult verify(long offset, int bytesMax) throws IOException {
        return LogReader.consistently(
                contents::view,
                view -> new SegmentVerificationResult(contents.files().store(), view, offset, bytesMax));
    }

    /** Returns the base offset of the segment that this log or index file belongs to, going by its name. */
    public static OptionalLong segmentOf(String path) {
        return PartitionFiles.offsetOf(path);
    }

    /**
     * Makes a verification's damage known, and rewrites its wrong leader epochs, which need no other copy. Returns false,
     * and does nothing, if the segment has changed since.
     */
    public boolean record(SegmentVerificationResult result) throws IOException {
        Optional<Segment> segment = find(result.segment());
        if (segment.isEmpty() || result.truncations() != contents.truncations()) {
            return false;
        }
        for (SegmentVerificationResult.WrongEpoch wrong : result.wrongEpochs()) {
            segment.get().rewriteEpoch(wrong.position(), wrong.epoch());
        }
        // A placeholder is unknown only if the file that recorded its gap is lost.
        List<ProducerStateGap> gaps = result.damage().stream()
                .filter(found ->
                        found.isPlaceholder() && !segment.get().damage().contains(found))
                .map(found -> ProducerStateGap.UNKNOWN)
                .toList();
        result.damage().forEach(segment.get()::addDamage);
        contents.damageChanged(contents.damage().known().withGaps(gaps));
        return true;
    }

    private Optional<Segment> find(SegmentView view) {
        return contents.segments().stream()
                .filter(segment -> segment.log().equals(view.log()))
                .findFirst();
    }

    // ---- serving other replicas

    /** Reads about so many bytes of intact batches from the one at this offset, for another replica's repair. Any thread. */
    public RepairBatches readIntact(long offset, int bytesMax) throws IOException {
        return LogReader.consistently(contents::view, view -> {
            if (offset < view.logStartOffset() || offset >= view.logEndOffset()) {
                return RepairBatches.noneBefore(
                        offset < view.logStartOffset() ? view.logStartOffset() : Long.MAX_VALUE);
            }
            return intactBatches(
                    view.segment(view.segmentOf(offset))
                            .walk(offset, view.epochs())
                            .seek(offset),
                    bytesMax);
        });
    }

    /** Collects batches from the walker's current one up to the next damage. */
    static RepairBatches intactBatches(SegmentWalker walker, int bytesMax) throws IOException {
        if (walker.isAtDamage()) {
            return RepairBatches.noneBefore(walker.nextOffset());
        }
        ByteBuffer batches =
                ByteBuffer.allocate(Math.max(bytesMax, walker.header().sizeBytes()));
        long nextOffset;
        do {
            batches.put(walker.bytes());
            nextOffset = walker.nextOffset();
        } while (walker.next() && !walker.isAtDamage() && walker.header().sizeBytes() <= batches.remaining());
        return new RepairBatches(batches.flip(), nextOffset, Optional.empty());
    }

    /** Returns the placeholder that a follower gets for this offset, if no copy has its records. Any thread. */
    public Optional<LogReadResult.Batches> placeholderAt(long offset) {
        LogView view = contents.view();
        return view.damage()
                .unavailableFrom(offset)
                .map(range -> DamagePlaceholder.of(offset, range.endOffset(), view.epochs()))
                .map(batch -> new LogReadResult.Batches(
                        List.of(batch), BatchHeader.read(batch, 0).nextOffset(), batch.remaining()));
    }

    /**
     * Links all segments into a folder that counts as a damaged log, before the log is emptied and copied again from a leader that may be
     * damaged. Returns false without room or links. It also does if the partition has a log there already, so that repeated attempts keep only one.
     */
    public boolean setAsideSegments() throws IOException {
        Optional<PartitionId> id = Optional.of(new PartitionId(topicId, name.partition()));
        if (LogFolder.list(contents.files().store(), LogFolder.State::awaitsReview).stream()
                .anyMatch(folder -> folder.id().equals(id))) {
            return false;
        }
        try {
            return setAside(contents.segments());
        } catch (DiskFullException full) {
            return false;
        }
    }

    private boolean setAside(List<Segment> segments) throws IOException {
        contents.stopBuffering();
        return new TruncatedLogArchive(contents.files().store())
                .setAsideLinks(
                        name,
                        new PartitionMetadataFile.Metadata(
                                topicId, contents.view().flushMode(), OptionalInt.empty()),
                        contents.epochs(),
                        segments);
    }

    // ---- repairing

    /** Begins to rebuild the segment with this offset. If that is the active one, it is closed, and needs a flush. */
    public SegmentRebuild beginRebuild(long offset) throws IOException {
        if (SegmentList.segmentOf(contents.segments(), offset) == contents.active()
                && !contents.active().isEmpty()) {
            contents.roll();
        }
        contents.publish();
        return new SegmentRebuild(contents, offset, compactions.checkpoint());
    }

    /** Replaces a segment with its finished rebuild, durably. */
    public Replacement replace(SegmentRebuild rebuild) throws IOException {
        Segment old = find(rebuild.old())
                .filter(found -> found != contents.active() && found.nextOffset() == rebuild.endOffset())
                .orElse(null);
        if (old == null || !rebuild.isCurrent(contents.truncations(), compactions.checkpoint())) {
            return Replacement.OUTDATED;
        }
        if (!contents.flushTracker().isSettled(old)) {
            return Replacement.NOT_YET;
        }
        if (rebuild.lacksUnreadableBytes()) {
            // A read error may pass, so the old file may still be the only copy of some records.
            setAside(List.of(old));
        }
        replay = null;
        compactions.beginRepair(rebuild.compaction());
        contents.damageChanged(contents.damage().known().withGaps(rebuild.gaps()));
        // The snapshots within the segment name positions in the old file.
        contents.flushTracker()
                .merged(Math.max(old.baseOffset(), contents.start().offset()), old.nextOffset());
        try {
            swap(rebuild, old);
        } catch (DiskFullException full) {
            throw new IOException(old.log().path() + ": no room to finish a repair", full);
        }
        return Replacement.DONE;
    }

    private void swap(SegmentRebuild rebuild, Segment old) throws IOException {
        Segment placed = rebuild.swapIn(old);
        contents.segments().set(contents.segments().indexOf(old), placed);
        maintenance.discard(old::close);
        contents.tail().dropBelow(placed.nextOffset());
        placed.writeAborts();
        Optional<List<ProducerStates.Entry>> producers =
                ProducerSnapshotFiles.list(contents.files()).producersAt(placed.nextOffset());
        if (producers.isPresent()) {
            contents.writeSnapshotAtEnd(placed, producers.get());
        }
        contents.damageChanged(contents.damage().known());
    }

    /** Does one short step of the replay that is needed while {@link KnownDamage#firstFilledGap} is present. */
    public void replayProducers(long highWatermark, long nowMs) throws IOException {
        ProducerStateRepair running = replay;
        // A step that fails is not continued.
        replay = null;
        Optional<ProducerStateGap> gap = contents.damage().known().firstFilledGap();
        if (gap.isEmpty()) {
            return;
        }
        if (running == null || !running.isCurrent()) {
            compactions.beginRepair(compactions.checkpoint());
            running = new ProducerStateRepair(contents, gap.get(), nowMs);
        }
        replay = running.step(highWatermark) ? null : running;
    }

    // ---- ranges that no copy has

    /** Records that no other copy has these ranges, so that followers get placeholders for them. */
    public void markUnavailable(List<DamagedRange> ranges) throws IOException {
        contents.damageChanged(contents.damage().known().withUnavailable(ranges));
    }

    /** Lets producers write again, although the producer states still lack the batches of damaged ranges. */
    public void resumeWrites() throws IOException {
        contents.damageChanged(contents.damage().known().withWritesResumed());
    }

    /** Plans the batches with which a rebuild gives up this range. Returns empty unless it is one of {@link #ranges}. */
    public Optional<GiveUpPlanner.Plan> planGiveUp(DamagedRange range, long nowMs) throws IOException {
        if (!ranges().contains(range)) {
            return Optional.empty();
        }
        List<Segment> segments = contents.segments();
        ProducerStateRebuilder earlier = ProducerStateRebuilder.before(
                contents.files(), segments, contents.config().producerBudget(), range.startOffset(), nowMs);
        earlier.advanceTo(range.startOffset());
        ProducerStates before = earlier.producers();
        Optional<DamagedRange> earlierRange = ranges().stream()
                .takeWhile(other -> !other.equals(range))
                .filter(other -> Stream.concat(earlier.gaps().stream(), known().gaps().stream())
                        .anyMatch(gap -> gap.range().overlaps(other)))
                .findFirst();
        if (earlierRange.isPresent()
                && (before.hasTransactions() || contents.producers().hasTransactions())) {
            return earlierRange.map(GiveUpPlanner.Plan::notBefore);
        }
        long end = SegmentList.segmentOf(segments, range.endOffset()).nextOffset();
        Optional<List<ProducerStates.Entry>> atEnd =
                ProducerSnapshotFiles.list(contents.files()).producersAt(end);
        Map<Long, TransactionMarker> nextMarkers = before.openTransactions().isEmpty()
                ? Map.of()
                : firstMarkers(
                        range.endOffset(),
                        atEnd.isPresent() ? end : contents.active().nextOffset());
        boolean isGap = known().gaps().stream().anyMatch(gap -> gap.range().overlaps(range));
        Optional<ProducerStates> after = isGap || (!before.openTransactions().isEmpty() && mayLackAborts(range))
                ? Optional.empty()
                : Optional.of(atEnd.map(ProducerStates::of).orElse(contents.producers()));
        return Optional.of(GiveUpPlanner.plan(
                range,
                contents.epochs(),
                new GiveUpPlanner.Surroundings(
                        before, after, nextMarkers, contents.view().aborted(range.startOffset(), range.endOffset()))));
    }

    /** The cleaner drops a segment's aborted transactions with their records, which other replicas may still have. */
    private boolean mayLackAborts(DamagedRange range) {
        Segment segment = SegmentList.segmentOf(contents.segments(), range.startOffset());
        return (segment != contents.active() && !compactions.checkpoint().equals(CompactionCheckpoint.NOTHING))
                || segment.baseOffset()
                        < Math.max(
                                maintenance.compactionReach(), contents.start().offset());
    }

    private Map<Long, TransactionMarker> firstMarkers(long from, long end) throws IOException {
        Map<Long, TransactionMarker> markers = new HashMap<>();
        SegmentList.forEachBatch(contents.segments(), from, end, (walker, file) -> {
            if (!walker.isAtDamage() && walker.header().isControl()) {
                TransactionMarker.read(walker.bytes(), 0)
                        .ifPresent(marker -> markers.putIfAbsent(marker.producerId(), marker));
            }
        });
        return markers;
    }
}
