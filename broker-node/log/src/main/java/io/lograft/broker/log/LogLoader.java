package io.lograft.broker.log;

import io.lograft.broker.log.IntactBatchFinder.Boundary;
import io.lograft.broker.log.IntactBatchFinder.KnownBatches;
import io.lograft.broker.log.config.LogConfig;
import io.lograft.broker.log.damage.KnownDamage;
import io.lograft.broker.log.damage.ProducerStateGap;
import io.lograft.broker.log.io.DiskFullException;
import io.lograft.broker.log.io.FileStore;
import io.lograft.broker.log.journal.DirectoryJournals;
import io.lograft.broker.log.recovery.LogCheckpoints;
import io.lograft.broker.log.recovery.LogRecovery;
import io.lograft.broker.log.recovery.RepairedLog;
import io.lograft.broker.log.state.EpochHistory;
import io.lograft.broker.log.state.ProducerSnapshotCodec;
import io.lograft.broker.log.state.ProducerStates;
import io.lograft.broker.log.state.SegmentSummary;
import io.lograft.model.TopicPartition;
import io.lograft.record.BatchHeader;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;

/**
 * Opens a partition's log, and rebuilds any indexes and state that do not match its {@code .log} files. Fully flushed
 * segments are not read; their state comes from the producer snapshot written at their end offset. After an unclean
 * shutdown, recovery verifies all batches from the last snapshot below the recovery point, truncates an incomplete last
 * write, and fsyncs the rest. Runs once per log, on any thread.
 *
 * <p>Damage to data that was already flushed or committed is corruption, not an incomplete write. It becomes a
 * damaged range of the opened log; see {@link LogDamage}. This applies to:
 *
 * <ul>
 *   <li>offsets below the recovery point or the known high watermark;
 *   <li>offsets up to this log's last batch in the log directory's write-ahead journal;
 *   <li>a closed segment with a producer snapshot at its end, because that snapshot proves a flush (see
 *       {@link LogFlushTracker}).
 * </ul>
 *
 * <p>A log does not open if damage hides where it ends, or where a leader epoch begins. Its replica then counts as lost,
 * and must not lead (P6).
 */
public final class LogLoader {

    /**
     * The partition's checkpoints from the log directory.
     *
     * @param isClean true if the last process closed all logs and everything was flushed
     * @param logStartOffset -1 if it is not known
     * @param journaledEnd where the batches end that a journal has for the log; these are newer than any truncation
     * @param doubtfulFrom from this offset on the batches are verified, whatever the recovery point says
     */
    record Checkpoints(
            boolean isClean,
            long recoveryPoint,
            long highWatermark,
            long logStartOffset,
            long journaledEnd,
            long doubtfulFrom) {
        /** The batches below this offset need not be read. */
        private long trustedEnd() {
            return Math.min(recoveryPoint, doubtfulFrom);
        }

        /** Returns a copy for a log that a repair may have cut at this offset. */
        Checkpoints cutAt(long offset) {
            return new Checkpoints(
                    false, recoveryPoint, highWatermark, logStartOffset, Math.min(journaledEnd, offset), doubtfulFrom);
        }

        /** Returns the offset below which all records were durable. */
        private long keptEnd() {
            return Math.max(journaledEnd, Math.max(recoveryPoint, highWatermark));
        }

        /** Lowers the checkpoints to a truncation that happened after they were written. */
        private Checkpoints below(long offset) {
            return new Checkpoints(
                    isClean,
                    Math.min(recoveryPoint, offset),
                    Math.min(highWatermark, offset),
                    isClean ? logStartOffset : Math.min(logStartOffset, offset),
                    journaledEnd,
                    doubtfulFrom);
        }
    }

    /** An opened log. */
    record Opened(
            List<Segment> segments,
            long logStartOffset,
            long recordedLogStart,
            EpochHistory epochs,
            EpochHistory writtenEpochs,
            ProducerStates producers,
            PartitionFiles.Metadata metadata,
            boolean hasTruncationPoint,
            KnownDamage damage) {}

    /** How the loading of a segment has ended. */
    private enum Loaded {
        COMPLETE,
        /** An incomplete write was cut off, so the later segments must be deleted. */
        TRUNCATED,
        /** A missing segment was recreated as an empty file, so this segment has another end and must be loaded again. */
        SUCCESSOR_CREATED
    }

    private final PartitionFiles files;
    private final LogConfig config;
    private final long nowMs;
    private final Checkpoints checkpoints;
    private final OptionalLong truncationPoint;
    private final List<Segment> segments = new ArrayList<>();
    private final ProducerSnapshotFiles snapshots;
    /** The damage that was known before; empty if its file is damaged itself. */
    private final Optional<KnownDamage> storedDamage;
    /** Segments whose indexes were rebuilt. */
    private final Set<Segment> rebuilt = new HashSet<>();
    /** The rebuilt segments that are closed, each with the epoch of its last batch. */
    private final Map<Segment, Integer> unsummarized = new LinkedHashMap<>();

    private boolean isChanged;
    /** Epoch of the last batch, where a summary tells it. */
    private OptionalInt lastEpoch = OptionalInt.empty();

    private LogLoader(PartitionFiles files, LogConfig config, Checkpoints checkpoints, long nowMs) throws IOException {
        this.files = files;
        this.config = config;
        this.nowMs = nowMs;
        this.truncationPoint = files.readTruncationPoint();
        this.checkpoints = truncationPoint.isPresent() ? checkpoints.below(truncationPoint.getAsLong()) : checkpoints;
        this.snapshots = ProducerSnapshotFiles.list(files);
        this.storedDamage = files.readDamage();
    }

    /** See {@link LogRecovery#openCreated}. */
    public static PartitionLog openCreated(FileStore store, String folder, TopicPartition name, LogConfig config)
            throws IOException {
        PartitionFiles files = new PartitionFiles(store, folder);
        PartitionFiles.Metadata metadata = files.readMetadata()
                .orElseThrow(() -> new CorruptLogException(files.directory(), 0, 0, "partition.metadata is invalid"));
        boolean hasTruncationPoint = files.readTruncationPoint().isPresent();
        Opened empty = new Opened(
                List.of(Segment.open(files, 0)),
                0,
                0,
                EpochHistory.EMPTY,
                EpochHistory.EMPTY,
                new ProducerStates(),
                metadata,
                hasTruncationPoint,
                KnownDamage.NONE);
        return new PartitionLog(name, files, config, empty);
    }

    /** See {@link LogRecovery#open}. */
    public static PartitionLog open(
            FileStore store,
            String folder,
            TopicPartition name,
            LogConfig config,
            DirectoryJournals journals,
            LogCheckpoints checkpoints,
            long nowMs)
            throws IOException {
        PartitionFiles files = new PartitionFiles(store, folder);
        JournalReplay replay = JournalReplay.run(files, journals);
        PartitionLog log = new PartitionLog(name, files, config, open(files, config, replay.addTo(checkpoints), nowMs));
        try {
            replay.finish();
        } catch (IOException failed) {
            log.abandon();
            throw failed;
        }
        return log;
    }

    /** See {@link LogRecovery#repair}. */
    public static RepairedLog repair(
            FileStore store,
            String folder,
            DirectoryJournals journals,
            LogCheckpoints checkpoints,
            CorruptLogException damage,
            LogRecovery.Archive archive,
            long nowMs)
            throws IOException {
        PartitionFiles files = new PartitionFiles(store, folder);
        return LogRepair.run(
                archive, files, JournalReplay.salvage(files, journals), checkpoints, damage.getMessage(), nowMs);
    }

    static Opened open(PartitionFiles files, LogConfig config, Checkpoints checkpoints, long nowMs) throws IOException {
        PartitionFiles.Metadata metadata = files.readMetadata()
                .orElseThrow(() -> new CorruptLogException(files.directory(), 0, 0, "partition.metadata is invalid"));
        files.deleteLeftovers();
        LogLoader recovery = new LogLoader(files, config, checkpoints, nowMs);
        try {
            return recovery.run(metadata);
        } catch (IOException | RuntimeException e) {
            for (Segment segment : recovery.segments) {
                segment.close();
            }
            throw e;
        }
    }

    private Opened run(PartitionFiles.Metadata metadata) throws IOException {
        recreateFirstSegments();
        loadSegments();
        long end = segments.getLast().nextOffset();
        long kept = checkpoints.keptEnd();
        if (end < kept) {
            Segment last = segments.getLast();
            throw new CorruptLogException(
                    last.log().path(), last.sizeBytes(), end, "all below " + kept + " had been flushed or committed");
        }
        if (!checkpoints.isClean() && end < checkpoints.logStartOffset()) {
            return startOver(end);
        }
        if (!checkpoints.isClean() || isChanged || !rebuilt.isEmpty()) {
            makeDurable(end);
        }
        return state(metadata, end);
    }

    /**
     * Restarts an empty log at its log start. The unflushed records before it are lost, and their offsets must not be
     * reused.
     */
    private Opened startOver(long end) throws IOException {
        ProducerStates producers =
                ProducerStateRebuilder.statesAt(files, segments, config.producerBudget(), end, nowMs);
        files.recordLostProducers();
        files.beginStartOver(checkpoints.logStartOffset(), ProducerStates.withoutOpenTransactions(producers.entries()));
        files.finishStartOver(checkpoints.logStartOffset(), segments);
        segments.removeLast().close();
        return open(files, config, checkpoints, nowMs);
    }

    /** Recreates missing first segments as empty files, so that they become damaged ranges and the log start stays. */
    private void recreateFirstSegments() throws IOException {
        List<Long> bases = files.offsets(PartitionFiles.LOG_SUFFIX);
        long first = bases.isEmpty() ? cleanEnd().orElse(0) : bases.getFirst();
        boolean hasStartedOver = !checkpoints.isClean() && truncationPoint.orElse(first) < first;
        if (hasStartedOver || checkpoints.logStartOffset() < 0) {
            return;
        }
        long start = Math.max(
                checkpoints.logStartOffset(), FirstSegmentMark.read(files).offset());
        while (first > start) {
            first = baseBefore(first).orElse(start);
            recreateSegment(first);
        }
    }

    /** Returns the base offset of the segment that ended at this offset, if a summary tells it. */
    private Optional<Long> baseBefore(long offset) throws IOException {
        return snapshots.summaryAt(offset).map(SegmentSummary::baseOffset).filter(base -> base >= 0 && base < offset);
    }

    /** Returns the log end, if the files of a clean shutdown agree on it and on its leader epoch. */
    private OptionalLong cleanEnd() throws IOException {
        Optional<SegmentSummary> last = checkpoints.isClean() ? snapshots.lastSummary() : Optional.empty();
        boolean isConfirmed = last.isPresent()
                && last.get().nextOffset() == checkpoints.keptEnd()
                && files.readEpochs().orElse(EpochHistory.EMPTY).lastEpoch()
                        == last.get().lastEpoch();
        return isConfirmed ? OptionalLong.of(last.get().nextOffset()) : OptionalLong.empty();
    }

    private Loaded recreateSegment(long baseOffset) throws IOException {
        Segment.createFirst(files, baseOffset).close();
        files.store().syncDirectory(files.directory());
        return Loaded.SUCCESSOR_CREATED;
    }

    private void loadSegments() throws IOException {
        List<Long> bases = files.offsets(PartitionFiles.LOG_SUFFIX);
        if (bases.isEmpty()) {
            segments.add(Segment.create(files, truncationPoint.orElse(Math.max(checkpoints.logStartOffset(), 0))));
            isChanged = true;
        }
        while (segments.size() < bases.size()) {
            int index = segments.size();
            segments.add(Segment.open(files, bases.get(index)));
            switch (load(segments.getLast(), index + 1 < bases.size() ? bases.get(index + 1) : -1)) {
                case COMPLETE -> {}
                case TRUNCATED -> {
                    dropAfter(bases, index);
                    return;
                }
                case SUCCESSOR_CREATED -> {
                    segments.getLast().indexes().seal();
                    segments.removeLast().close();
                    bases = files.offsets(PartitionFiles.LOG_SUFFIX);
                }
            }
        }
    }

    /** Loads a segment. The next one begins at {@code nextBase}, which is -1 for the last segment. */
    private Loaded load(Segment segment, long nextBase) throws IOException {
        boolean isTrusted = checkpoints.isClean() || (nextBase >= 0 && nextBase <= checkpoints.trustedEnd());
        boolean hadDamage = storedDamage.orElse(KnownDamage.NONE).ranges().stream()
                .anyMatch(range ->
                        range.endOffset() > segment.baseOffset() && (nextBase < 0 || range.startOffset() < nextBase));
        if (isTrusted
                && !hadDamage
                && restore(segment, nextBase)
                && (nextBase < 0 ? segment.nextOffset() >= checkpoints.keptEnd() : segment.nextOffset() == nextBase)) {
            return Loaded.COMPLETE;
        }
        Optional<SegmentSummary> begin = isTrusted || hadDamage
                ? Optional.empty()
                : snapshots.newestSummary(segment.baseOffset(), checkpoints.trustedEnd());
        Loaded loaded = scan(segment, beginScan(segment, nextBase, begin), nextBase, isTrusted);
        if (loaded == Loaded.COMPLETE
                && nextBase >= 0
                && rebuilt.contains(segment)
                && segment.damage().isEmpty()
                && lastEpoch.isPresent()) {
            unsummarized.put(segment, lastEpoch.getAsInt());
        }
        return loaded;
    }

    /**
     * Takes the state of a segment that was flushed with its indexes from the summary at its end. One without a
     * summary, or with another size since (which it has after a compaction), is taken as its indexes say.
     */
    private boolean restore(Segment segment, long nextBase) throws IOException {
        Optional<SegmentSummary> summary = nextBase >= 0
                ? snapshots.summaryAt(nextBase)
                : snapshots.newestSummary(segment.baseOffset(), Long.MAX_VALUE);
        boolean isOfThese = summary.isPresent()
                && summary.get().baseOffset() == segment.baseOffset()
                && summary.get().sizeBytes() == segment.log().sizeBytes();
        if (!isOfThese) {
            lastEpoch = OptionalInt.empty();
            return segment.loadIndexed(nowMs, config.indexIntervalBytes());
        }
        if (!segment.restore(summary.get())) {
            return false;
        }
        lastEpoch = segment.isEmpty() ? lastEpoch : OptionalInt.of(summary.get().lastEpoch());
        return true;
    }

    /** Saves the next start from scanning a rebuilt segment again. The segments must have their aborts by now. */
    private void summarizeRebuilt() throws IOException {
        try {
            for (Map.Entry<Segment, Integer> each : unsummarized.entrySet()) {
                writeSummary(each.getKey(), each.getValue());
            }
        } catch (DiskFullException notNeeded) {
            return; // The summary only saves work; the next start does this work again.
        }
    }

    private void writeSummary(Segment segment, int epoch) throws IOException {
        Optional<List<ProducerStates.Entry>> producers = snapshots.producersAt(segment.nextOffset());
        if (producers.isPresent()) {
            files.writeSnapshot(
                    segment.nextOffset(),
                    ProducerSnapshotCodec.encode(producers.get(), Optional.of(segment.summary(epoch))));
        }
    }

    /**
     * Returns true if a snapshot proves a flush up to this offset. Snapshots beyond the last truncation may be
     * leftovers, and do not count.
     */
    private boolean hasProofOfFlush(long offset) throws IOException {
        return offset <= truncationPoint.orElse(Long.MAX_VALUE)
                && snapshots.producersAt(offset).isPresent();
    }

    /** Prepares a scan behind the given summary if that fits the files, and otherwise from the segment's start. */
    private SegmentWalker beginScan(Segment segment, long nextBase, Optional<SegmentSummary> begin) throws IOException {
        Boundary end = new Boundary(segment.log().sizeBytes(), nextBase < 0 ? Long.MAX_VALUE : nextBase);
        KnownBatches known = (lastOffset, position) -> lastOffset + 1 == checkpoints.keptEnd();
        if (begin.isPresent()) {
            SegmentSummary summary = begin.get();
            known = known.or(segment.indexes()
                    .offsets()
                    .copyFrom(summary.entries().offsets())
                    .batches(segment.baseOffset()));
            if (segment.resumeBehind(summary) && continuesBehind(segment, end)) {
                lastEpoch = OptionalInt.of(summary.lastEpoch());
                return new SegmentWalker(
                        segment.log(),
                        new Boundary(summary.sizeBytes(), summary.nextOffset()),
                        end,
                        known,
                        EpochHistory.EMPTY);
            }
        }
        known = known.or(segment.indexes().offsets().copyFrom(0).batches(segment.baseOffset()));
        segment.reset();
        rebuilt.add(segment);
        return new SegmentWalker(segment.log(), new Boundary(0, segment.baseOffset()), end, known, EpochHistory.EMPTY);
    }

    /** Returns true if the loaded batches are followed by the end or by an intact batch. A summary from before a compaction fails this. */
    private static boolean continuesBehind(Segment segment, Boundary end) throws IOException {
        if (segment.sizeBytes() == end.position()) {
            return end.offset() == Long.MAX_VALUE || end.offset() == segment.nextOffset();
        }
        return hasAnotherBatch(segment);
    }

    private static boolean hasAnotherBatch(Segment segment) throws IOException {
        SegmentBatchScanner next = new BadSectorReader(segment.log())
                .scanner(segment.sizeBytes(), segment.log().sizeBytes(), segment.nextOffset());
        return next.nextHeader() && next.hasValidChecksum();
    }

    /** Verifies the walker's batches, and rebuilds the segment's indexes from them. */
    private Loaded scan(Segment segment, SegmentWalker walker, long nextBase, boolean isTrusted) throws IOException {
        while (walker.next()) {
            if (!walker.isAtDamage()) {
                recordBatch(segment, walker.header());
                continue;
            }
            SegmentDamage damage = walker.damage();
            if (damage.placeholderEpoch().isEmpty()) {
                boolean wasFlushed = isTrusted
                        || segment.nextOffset() < checkpoints.keptEnd()
                        || (nextBase >= 0 && hasProofOfFlush(nextBase));
                if (!wasFlushed && walker.readFailure().isEmpty()) {
                    truncateTrailingBytes(segment);
                    return Loaded.TRUNCATED;
                }
                if (walker.nextOffset() == Long.MAX_VALUE) {
                    return endWithDamage(segment, walker);
                }
                Optional<Long> missing = baseBefore(nextBase)
                        .filter(base -> walker.nextOffset() == nextBase
                                && base > segment.baseOffset()
                                && base >= segment.nextOffset());
                if (missing.isPresent()) {
                    return recreateSegment(missing.get());
                }
            }
            segment.recordDamage(damage);
            lastEpoch = damage.placeholderEpoch();
        }
        if (segment.sizeBytes() < segment.log().sizeBytes()) {
            if (hasAnotherBatch(segment)) {
                throw new CorruptLogException(
                        segment.log().path(),
                        segment.sizeBytes(),
                        segment.nextOffset(),
                        "the next segment begins at offset " + nextBase);
            }
            truncateTrailingBytes(segment);
        }
        boolean lacksKnownEnd =
                nextBase < 0 && segment.nextOffset() < cleanEnd().orElse(0);
        return lacksKnownEnd ? recreateSegment(checkpoints.keptEnd()) : Loaded.COMPLETE;
    }

    private void recordBatch(Segment segment, BatchHeader batch) throws IOException {
        if (segment.isEmpty()) {
            segment.firstAppendAt(Math.min(nowMs, Math.max(0, batch.maxTimestampMs())));
        }
        segment.recordBatch(batch, config.indexIntervalBytes());
        segment.indexes().spill();
        lastEpoch = OptionalInt.of(batch.leaderEpoch());
    }

    /** Handles damage at the end of the last segment. If the log end is certain all the same, a new segment records it. */
    private Loaded endWithDamage(Segment segment, SegmentWalker walker) throws IOException {
        long end = checkpoints.keptEnd();
        if (segment.nextOffset() < end && (cleanEnd().isPresent() || walker.isAtLastBatch(end))) {
            return recreateSegment(end);
        }
        if (segment.nextOffset() == end && cleanEnd().isPresent()) {
            truncateTrailingBytes(segment);
            return Loaded.COMPLETE;
        }
        throw walker.readFailure().orElseGet(() -> walker.damage().exception(segment.log()));
    }

    private void truncateTrailingBytes(Segment segment) throws IOException {
        segment.truncateTrailingBytes();
        isChanged = true;
    }

    /** Deletes the segments after the one at this index, the newest first. */
    private void dropAfter(List<Long> bases, int index) throws IOException {
        for (int i = bases.size() - 1; i > index; i--) {
            Segment.open(files, bases.get(i)).delete();
        }
    }

    /**
     * Forces the segments that may not be on the disk. Where nothing lies beyond the recovery point nothing is to be
     * forced.
     */
    private void makeDurable(long end) throws IOException {
        for (Segment segment : segments) {
            if (segment.nextOffset() > checkpoints.recoveryPoint() || rebuilt.contains(segment)) {
                boolean isSealed = segment != segments.getLast();
                if (isSealed) {
                    segment.seal();
                }
                segment.files().force();
                isChanged = true;
            }
        }
        isChanged |= snapshots.deleteAbove(end);
        if (isChanged) {
            files.store().syncDirectory(files.directory());
        }
    }

    private Opened state(PartitionFiles.Metadata metadata, long end) throws IOException {
        long trustedTo = checkpoints.isClean() ? end : Math.min(checkpoints.recoveryPoint(), end);
        Optional<EpochHistory> written = files.readEpochs();
        Optional<EpochHistory> trusted = written.map(history -> history.truncatedTo(trustedTo));
        if (trusted.isPresent() && !agreesWithBatches(trusted.get(), trustedTo)) {
            trusted = Optional.empty();
        }
        long start = Math.min(startOf(trusted), end);
        EpochHistory inFile = written.orElse(EpochHistory.EMPTY);
        EpochHistory epochs = trusted.isPresent()
                ? LeaderEpochReplay.replayEpochs(segments, trusted.get(), inFile, trustedTo, end)
                : LeaderEpochReplay.replayEpochs(
                        segments,
                        EpochHistory.EMPTY,
                        inFile,
                        segments.getFirst().baseOffset(),
                        end);
        epochs = epochs.startingAt(start, end);

        if (!checkpoints.isClean() && !epochs.equals(inFile)) {
            files.writeEpochs(epochs);
            inFile = epochs;
        }
        ProducerStateRecovery producerRecovery =
                new ProducerStateRecovery(files, segments, snapshots, config.producerBudget(), nowMs);
        ProducerStates producers = producerRecovery.run(checkpoints.highWatermark());
        KnownDamage damage = storeDamage(producerRecovery.gaps(), start, end);
        summarizeRebuilt();
        snapshots.deleteOutdated(start, trustedTo, segments);
        long recorded = Math.min(Math.min(start, checkpoints.logStartOffset()), truncationPoint.orElse(Long.MAX_VALUE));
        return new Opened(
                segments, start, recorded, epochs, inFile, producers, metadata, truncationPoint.isPresent(), damage);
    }

    /** Records the damage, before any snapshot is written that lacks its batches. */
    private KnownDamage storeDamage(List<ProducerStateGap> gaps, long start, long end) throws IOException {
        KnownDamage before = storedDamage.orElse(KnownDamage.NONE);
        KnownDamage damage = before.withGaps(gaps)
                .withGaps(hasLostGaps() ? List.of(ProducerStateGap.UNKNOWN) : List.of())
                .updated(DamagedRangeTracker.rangesOf(segments), start, end);
        if (storedDamage.isEmpty() || !damage.equals(before)) {
            files.writeDamage(damage);
        }
        return damage;
    }

    /** Returns true if the file of damaged ranges is damaged, or lacks a placeholder, which it does after its deletion. */
    private boolean hasLostGaps() {
        return storedDamage.isEmpty()
                || segments.stream()
                        .flatMap(segment -> segment.damage().stream())
                        .filter(damage -> damage.placeholderEpoch().isPresent())
                        .anyMatch(placeholder ->
                                storedDamage.get().ranges().stream().noneMatch(placeholder.range()::overlaps));
    }

    /** The log start, which the history of epochs knows as well: its first epoch begins nowhere below. */
    private long startOf(Optional<EpochHistory> trusted) {
        long start = Math.max(checkpoints.logStartOffset(), segments.getFirst().baseOffset());
        return trusted.filter(history -> !history.starts().isEmpty())
                .map(history -> Math.max(start, history.starts().getFirst().startOffset()))
                .orElse(start);
    }

    /** Returns false if the last batch below the offset does not have the last epoch of this history. */
    private boolean agreesWithBatches(EpochHistory history, long offset) throws IOException {
        if (offset <= segments.getFirst().baseOffset()) {
            return history.lastEpoch() == -1;
        }
        if (offset == segments.getLast().nextOffset() && lastEpoch.isPresent()) {
            return history.lastEpoch() == lastEpoch.getAsInt();
        }
        SegmentWalker last = LeaderEpochReplay.viewOf(segments, offset - 1)
                .walk(offset - 1, EpochHistory.EMPTY)
                .seek(offset - 1);
        return last.isAtDamage() || history.lastEpoch() == last.header().leaderEpoch();
    }
}
