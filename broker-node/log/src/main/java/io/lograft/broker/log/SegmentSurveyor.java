package io.lograft.broker.log;

import io.lograft.broker.log.IntactBatchFinder.Boundary;
import io.lograft.broker.log.IntactBatchFinder.KnownBatches;
import io.lograft.broker.log.config.LogConfig;
import io.lograft.broker.log.io.FileStore;
import io.lograft.broker.log.io.FileStore.OpenMode;
import io.lograft.broker.log.io.LogFile;
import io.lograft.broker.log.io.ReadOnlyLogFile;
import io.lograft.broker.log.state.EpochHistory;
import io.lograft.broker.log.state.SegmentSummary;
import io.lograft.record.BatchHeader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;

/**
 * Reads the files of a closed log for its recovery, and changes none. So it may also run beside a live broker. Used by
 * one thread.
 *
 * <p>While it verifies batches, it also indexes them in memory. {@link LogLoader} takes these drafts over, and so need
 * not read the batches again. Drafts beyond a limit are dropped, and only their segments are read twice.
 */
public final class SegmentSurveyor {

    /** With the default index interval, these entries index 1.6 GiB of batches. */
    private static final long DRAFT_BYTES_MAX = 8 << 20;

    /** Shows a segment file with bytes that are not written back to it yet. */
    public interface Overlay {
        /** Returns the file as it will be. Closing the result closes the given file. */
        LogFile over(long baseOffset, LogFile segment) throws IOException;
    }

    private final PartitionFiles files;
    private final Overlay overlay;
    private final LogConfig config;
    private final long nowMs;
    private final Set<String> names;
    private final NavigableMap<Long, String> paths;
    private final ProducerSnapshotFiles snapshots;
    private final SideFiles sideFiles;
    /** The summaries that describe whole segments, by base offset. */
    private final Map<Long, SegmentSummary> summaries = new HashMap<>();
    /** Closed read-only segments with their new index entries, by base offset. */
    private final Map<Long, Segment> drafts = new HashMap<>();

    private long draftBytesLeft;

    /** Reads the side files in this folder. */
    public SegmentSurveyor(FileStore store, String folder, Overlay overlay, LogConfig config, long nowMs)
            throws IOException {
        this(store, folder, overlay, config, nowMs, DRAFT_BYTES_MAX);
    }

    SegmentSurveyor(FileStore store, String folder, Overlay overlay, LogConfig config, long nowMs, long draftBytesMax)
            throws IOException {
        this.draftBytesLeft = draftBytesMax;
        this.files = new PartitionFiles(store, folder);
        this.overlay = overlay;
        this.config = config;
        this.nowMs = nowMs;
        List<String> listed = store.list(folder);
        this.names = new HashSet<>(listed);
        this.paths = new SegmentSwaps(files).segmentPaths();
        this.snapshots = ProducerSnapshotFiles.list(files);
        OptionalLong startOver = new LogStartOver(files).unfinishedOffset();
        LogLeftovers leftovers = new LogLeftovers(files);
        OptionalLong discarded = leftovers.lastDiscarded();
        paths.headMap(startOver.isPresent() ? Long.MAX_VALUE : discarded.orElse(0))
                .clear();
        long afterDiscarded = discarded.isPresent()
                ? leftovers.firstSegmentAfter(discarded.getAsLong()).orElse(-1)
                : -1;
        TruncationPointFile truncation = new TruncationPointFile(files);
        OptionalLong truncationPoint = startOver.isPresent() ? OptionalLong.of(0) : truncation.read();
        this.sideFiles = new SideFiles(
                listed.stream().anyMatch(LogLeftovers::isUnfinished),
                startOver,
                truncationPoint,
                truncationPoint.isPresent() && truncation.isDamaged(),
                List.copyOf(paths.keySet()),
                Math.max(FirstSegmentMark.read(files).offset(), afterDiscarded),
                snapshots.offsets(),
                snapshots.summaries(),
                new EpochHistoryFile(files).read(),
                EpochMarkFiles.among(listed),
                new KnownDamageFile(files).read());
    }

    public SideFiles sideFiles() {
        return sideFiles;
    }

    /** Returns the path of the segment file with this base offset, in its log directory. */
    public static String pathOf(String folder, long baseOffset) {
        return folder + "/" + PartitionFiles.name(baseOffset, PartitionFiles.LOG_SUFFIX);
    }

    /**
     * Describes a segment that was flushed with its indexes, by the summary at its end. One without a summary, or with
     * another size since (which it has after a compaction), is taken as its indexes say. Returns empty if the files do
     * not fit each other.
     *
     * @param nextBase where the next segment begins; Long.MAX_VALUE for the last one
     */
    public Optional<SegmentSurvey> takeAsFlushed(long base, long nextBase) throws IOException {
        Optional<SegmentSummary> summary =
                nextBase < Long.MAX_VALUE ? snapshots.summaryAt(nextBase) : snapshots.newestSummary(base, nextBase);
        if (summary.isPresent()
                && summary.get().baseOffset() == base
                && summary.get().sizeBytes() == files.store().sizeBytes(paths.get(base))) {
            return takeSummary(summary.get());
        }
        Segment draft = openDraft(base);
        try {
            if (!draft.loadIndexed(nowMs, config.indexIntervalBytes())) {
                return Optional.empty();
            }
            keep(draft);
            return Optional.of(
                    SegmentSurvey.unread(base, SegmentSurvey.Source.SIDE_FILES, draft.sizeBytes(), draft.nextOffset()));
        } finally {
            draft.close();
        }
    }

    private Optional<SegmentSurvey> takeSummary(SegmentSummary summary) throws IOException {
        long base = summary.baseOffset();
        boolean hasIndexes = indexBytes(base, PartitionFiles.INDEX_SUFFIX)
                        == (long) summary.entries().offsets() * IndexFile.OFFSET_ENTRY_BYTES
                && indexBytes(base, PartitionFiles.TIME_INDEX_SUFFIX)
                        == (long) summary.entries().times() * IndexFile.TIME_ENTRY_BYTES;
        if (!hasIndexes) {
            return Optional.empty();
        }
        summaries.put(base, summary);
        return Optional.of(
                SegmentSurvey.unread(base, SegmentSurvey.Source.SIDE_FILES, summary.sizeBytes(), summary.nextOffset()));
    }

    /**
     * Verifies and indexes a segment's batches.
     *
     * @param nextBase where the next segment begins; Long.MAX_VALUE for the last one
     * @param trustedEnd the batches that a summary up to this offset describes are not read
     * @param durableEnd the offset up to which the log is known to have been durable
     * @param borders no {@link EpochRun} of several batches reaches across one of these offsets
     */
    public SegmentSurvey verify(long base, long nextBase, long trustedEnd, long durableEnd, NavigableSet<Long> borders)
            throws IOException {
        summaries.remove(base);
        Segment draft = openDraft(base);
        try {
            Boundary end = new Boundary(draft.log().sizeBytes(), nextBase);
            KnownBatches known = beginScan(draft, snapshots.newestSummary(base, trustedEnd), end)
                    .or((lastOffset, position) -> lastOffset + 1 == durableEnd);
            long from = draft.nextOffset();
            SegmentWalker walker = new SegmentWalker(
                    draft.log(), new Boundary(draft.sizeBytes(), from), end, known, EpochHistory.EMPTY);
            EpochRuns runs = new EpochRuns(borders);
            boolean hasNext = walker.next();
            while (hasNext && (walker.isAtBatch() || walker.nextOffset() < nextBase)) {
                runs.add(walker);
                // A draft beyond the limit will be dropped, so it gets no more index entries.
                boolean isTooLarge = draft.indexes().pendingBytes() > draftBytesLeft;
                draft.recordFound(walker, isTooLarge ? Integer.MAX_VALUE : config.indexIntervalBytes(), nowMs);
                hasNext = walker.next();
            }
            keep(draft);
            return new SegmentSurvey(
                    base,
                    SegmentSurvey.Source.BATCHES,
                    from,
                    draft.sizeBytes(),
                    draft.nextOffset(),
                    draft.damage(),
                    runs.found,
                    hasNext ? damagedRest(walker, durableEnd) : surplus(draft, end),
                    walker.readFailure());
        } finally {
            draft.close();
        }
    }

    /** Moves a draft behind the summary if that fits the files, or else to its start. Returns what the old index knows. */
    private static KnownBatches beginScan(Segment draft, Optional<SegmentSummary> begin, Boundary end)
            throws IOException {
        IndexFile.View old = draft.indexes().offsets();
        if (begin.isPresent() && draft.resumeBehind(begin.get()) && continuesBehind(draft, end)) {
            return old.copyFrom(begin.get().entries().offsets()).batches(draft.baseOffset());
        }
        draft.reset();
        return old.copyFrom(0).batches(draft.baseOffset());
    }

    /** Returns true if the end or an intact batch follows the draft. A summary from before a compaction fails this. */
    private static boolean continuesBehind(Segment draft, Boundary end) throws IOException {
        if (draft.sizeBytes() == end.position()) {
            return end.offset() == Long.MAX_VALUE || end.offset() == draft.nextOffset();
        }
        return hasAnotherBatch(draft, end);
    }

    private static boolean hasAnotherBatch(Segment draft, Boundary end) throws IOException {
        SegmentBatchScanner next =
                new BadSectorReader(draft.log()).scanner(draft.sizeBytes(), end.position(), draft.nextOffset());
        return next.nextHeader() && next.hasValidChecksum();
    }

    /** Describes the damage that reaches to the end of the segment. */
    private static Optional<SegmentSurvey.Rest> damagedRest(SegmentWalker walker, long durableEnd) throws IOException {
        SegmentDamage damage = walker.damage();
        if (damage.position() == damage.endPosition()) {
            return Optional.empty();
        }
        return Optional.of(new SegmentSurvey.Rest(
                walker.isAtLastBatch(durableEnd)
                        ? SegmentSurvey.Rest.Kind.LAST_DURABLE_BATCH
                        : SegmentSurvey.Rest.Kind.UNKNOWN,
                damage.endPosition() - damage.position(),
                damage.reason()));
    }

    /** Describes the bytes behind a segment that has all its offsets. */
    private static Optional<SegmentSurvey.Rest> surplus(Segment draft, Boundary end) throws IOException {
        if (draft.sizeBytes() == end.position()) {
            return Optional.empty();
        }
        return Optional.of(new SegmentSurvey.Rest(
                hasAnotherBatch(draft, end) ? SegmentSurvey.Rest.Kind.INTACT_BATCH : SegmentSurvey.Rest.Kind.UNKNOWN,
                end.position() - draft.sizeBytes(),
                "the next segment begins at offset " + end.offset()));
    }

    /** Adds the leader epochs and the damage of the batches that a survey has not read. Their indexes stay. */
    public SegmentSurvey withAllEpochs(SegmentSurvey found, NavigableSet<Long> borders) throws IOException {
        long base = found.baseOffset();
        if (found.verifiedFrom() == base) {
            return found;
        }
        Segment draft = openDraft(base);
        try {
            SegmentWalker walker = draft.walkAll(new Boundary(found.intactBytes(), found.intactEnd()));
            EpochRuns runs = new EpochRuns(borders);
            List<SegmentDamage> damage = new ArrayList<>();
            while (walker.nextOffset() < found.verifiedFrom() && walker.next()) {
                runs.add(walker);
                if (walker.isAtDamage()) {
                    damage.add(walker.damage());
                }
            }
            damage.addAll(found.damage());
            runs.found.addAll(found.epochs());
            return new SegmentSurvey(
                    base,
                    found.source(),
                    found.verifiedFrom(),
                    found.intactBytes(),
                    found.intactEnd(),
                    damage,
                    runs.found,
                    found.rest(),
                    found.readFailure());
        } finally {
            draft.close();
        }
    }

    /** Collects the runs of the batches that a walker passes. */
    private static final class EpochRuns {
        private final NavigableSet<Long> borders;
        private final List<EpochRun> found = new ArrayList<>();
        /** The last run may grow up to this offset. */
        private long limit;

        EpochRuns(NavigableSet<Long> borders) {
            this.borders = borders;
        }

        void add(SegmentWalker walker) {
            if (!walker.isAtBatch()) {
                return;
            }
            BatchHeader batch = walker.header();
            EpochRun last = found.isEmpty() ? null : found.getLast();
            if (last != null
                    && last.epoch() == batch.leaderEpoch()
                    && last.nextOffset() == batch.baseOffset()
                    && batch.nextOffset() <= limit) {
                found.set(
                        found.size() - 1,
                        new EpochRun(
                                last.epoch(),
                                last.firstOffset(),
                                batch.nextOffset(),
                                last.batchCount() + 1,
                                last.position()));
            } else {
                found.add(new EpochRun(
                        batch.leaderEpoch(), batch.baseOffset(), batch.nextOffset(), 1, walker.position()));
                limit = Objects.requireNonNullElse(borders.higher(batch.baseOffset()), Long.MAX_VALUE);
            }
        }
    }

    private Segment openDraft(long base) throws IOException {
        List<LogFile> opened = new ArrayList<>();
        try {
            opened.add(files.store().open(paths.get(base), OpenMode.READ));
            opened.set(0, overlay.over(base, opened.getFirst()));
            for (String suffix : List.of(PartitionFiles.INDEX_SUFFIX, PartitionFiles.TIME_INDEX_SUFFIX)) {
                String path = files.path(base, suffix);
                opened.add(hasIndex(base, suffix) ? files.store().open(path, OpenMode.READ) : new MissingFile(path));
            }
            return Segment.draft(SegmentFiles.of(files, base, opened));
        } catch (IOException failed) {
            for (LogFile file : opened) {
                file.close();
            }
            throw failed;
        }
    }

    /** The indexes beside an unfinished swap are those of the segment that it replaces. */
    private boolean hasIndex(long base, String suffix) {
        return paths.get(base).endsWith(PartitionFiles.LOG_SUFFIX) && names.contains(PartitionFiles.name(base, suffix));
    }

    private long indexBytes(long base, String suffix) throws IOException {
        return hasIndex(base, suffix) ? files.store().sizeBytes(files.path(base, suffix)) : 0;
    }

    private record MissingFile(String path) implements ReadOnlyLogFile {
        @Override
        public int read(ByteBuffer target, long position) {
            return 0;
        }

        @Override
        public long sizeBytes() {
            return 0;
        }

        @Override
        public void close() {}
    }

    private void keep(Segment draft) {
        drafts.remove(draft.baseOffset());
        if (draft.indexes().pendingBytes() <= draftBytesLeft) {
            draftBytesLeft -= draft.indexes().pendingBytes();
            drafts.put(draft.baseOffset(), draft);
        }
    }

    // ---- for the loader

    PartitionFiles files() {
        return files;
    }

    ProducerSnapshotFiles snapshots() {
        return snapshots;
    }

    /** Gives a segment the state that its survey has found. Returns false if its draft was dropped. */
    boolean handOver(Segment segment) throws IOException {
        SegmentSummary summary = summaries.remove(segment.baseOffset());
        Segment draft = drafts.remove(segment.baseOffset());
        if (draft != null) {
            segment.takeOver(draft);
            return true;
        }
        return summary != null && segment.restore(summary);
    }
}
