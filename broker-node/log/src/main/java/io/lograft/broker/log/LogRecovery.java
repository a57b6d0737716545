package io.lograft.broker.log;

import io.lograft.broker.log.config.LogConfig;
import io.lograft.broker.log.io.DiskFullException;
import io.lograft.broker.log.state.EpochHistory;
import io.lograft.broker.log.state.ProducerSnapshotCodec;
import io.lograft.broker.log.state.ProducerStates;
import io.lograft.broker.log.state.SegmentSummary;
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
 * <p>Damage to data that was already flushed or committed is corruption, not an incomplete write. The replica then
 * counts as lost, and must be copied again from the leader. This applies to:
 *
 * <ul>
 *   <li>offsets below the recovery point or the known high watermark;
 *   <li>offsets up to this log's last batch in the log directory's write-ahead journal;
 *   <li>a closed segment with a producer snapshot at its end, because that snapshot proves a flush (see
 *       {@link LogFlushTracker}).
 * </ul>
 */
final class LogRecovery {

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
            boolean hasTruncationPoint) {}

    private final PartitionFiles files;
    private final LogConfig config;
    private final long nowMs;
    private final Checkpoints checkpoints;
    private final OptionalLong truncationPoint;
    private final List<Segment> segments = new ArrayList<>();
    private final ProducerSnapshotFiles snapshots;
    /** Segments whose indexes were rebuilt. */
    private final Set<Segment> rebuilt = new HashSet<>();
    /** The rebuilt segments that are closed, each with the epoch of its last batch. */
    private final Map<Segment, Integer> unsummarized = new LinkedHashMap<>();

    private boolean isChanged;
    /** Epoch of the last batch, where a summary tells it. */
    private OptionalInt lastEpoch = OptionalInt.empty();

    private LogRecovery(PartitionFiles files, LogConfig config, Checkpoints checkpoints, long nowMs)
            throws IOException {
        this.files = files;
        this.config = config;
        this.nowMs = nowMs;
        this.truncationPoint = files.readTruncationPoint();
        this.checkpoints = truncationPoint.isPresent() ? checkpoints.below(truncationPoint.getAsLong()) : checkpoints;
        this.snapshots = ProducerSnapshotFiles.list(files);
    }

    /** The log in a directory that was just made, with an empty segment at offset 0. */
    static Opened empty(PartitionFiles files, PartitionFiles.Metadata metadata, boolean hasTruncationPoint)
            throws IOException {
        return new Opened(
                List.of(Segment.open(files, 0)),
                0,
                0,
                EpochHistory.EMPTY,
                EpochHistory.EMPTY,
                new ProducerStates(),
                metadata,
                hasTruncationPoint);
    }

    static Opened open(PartitionFiles files, LogConfig config, Checkpoints checkpoints, long nowMs) throws IOException {
        PartitionFiles.Metadata metadata = files.readMetadata()
                .orElseThrow(() -> new CorruptLogException(files.directory(), 0, 0, "partition.metadata is invalid"));
        files.deleteLeftovers();
        LogRecovery recovery = new LogRecovery(files, config, checkpoints, nowMs);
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
        List<Long> bases = files.offsets(PartitionFiles.LOG_SUFFIX);
        if (bases.isEmpty()) {
            long start = truncationPoint.orElse(Math.max(checkpoints.logStartOffset(), 0));
            segments.add(Segment.create(files, start));
            isChanged = true;
        }
        // After any other stop the first segment may have been deleted as the log start moved on.
        if (checkpoints.isClean()
                && checkpoints.logStartOffset() >= 0
                && segmentsBegin(bases) > checkpoints.logStartOffset()) {
            String path = files.path(segmentsBegin(bases), PartitionFiles.LOG_SUFFIX);
            throw new CorruptLogException(path, 0, checkpoints.logStartOffset(), "the segments before it are missing");
        }
        for (int i = 0; i < bases.size(); i++) {
            segments.add(Segment.open(files, bases.get(i)));
            long nextBase = i + 1 < bases.size() ? bases.get(i + 1) : -1;
            if (!load(segments.getLast(), nextBase)) {
                dropAfter(bases, i);
                break;
            }
        }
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

    private long segmentsBegin(List<Long> bases) {
        return bases.isEmpty() ? segments.getFirst().baseOffset() : bases.getFirst();
    }

    /** Loads a segment. Returns false if it was truncated, so that the later segments must be deleted. */
    private boolean load(Segment segment, long nextBase) throws IOException {
        boolean isTrusted = checkpoints.isClean() || (nextBase >= 0 && nextBase <= checkpoints.trustedEnd());
        if (isTrusted && restore(segment, nextBase)) {
            requireEnd(segment, nextBase, null);
            return true;
        }
        String damage = scan(segment, nextBase, isTrusted);
        boolean endsRight = nextBase < 0 || segment.nextOffset() == nextBase;
        if (endsRight && damage == null) {
            if (nextBase >= 0 && rebuilt.contains(segment) && lastEpoch.isPresent()) {
                unsummarized.put(segment, lastEpoch.getAsInt());
            }
            return true;
        }
        boolean wasFlushed = isTrusted
                || segment.nextOffset() < checkpoints.keptEnd()
                || (nextBase >= 0 && hasProofOfFlush(nextBase));
        if (wasFlushed) {
            requireEnd(segment, nextBase, damage);
        }
        segment.truncateTrailingBytes();
        isChanged = true;
        return false;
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

    private void requireEnd(Segment segment, long nextBase, String damage) throws CorruptLogException {
        boolean fits = damage == null && (nextBase < 0 || segment.nextOffset() == nextBase);
        if (!fits) {
            throw new CorruptLogException(
                    segment.log().path(),
                    segment.sizeBytes(),
                    segment.nextOffset(),
                    damage != null ? damage : "the next segment begins at offset " + nextBase);
        }
    }

    /**
     * Reads and verifies the batches behind the last snapshot below the recovery point, all of them where there is
     * none, and rebuilds the indexes from there. Returns the damage that stopped it, null if it came to the end.
     */
    private String scan(Segment segment, long nextBase, boolean isTrusted) throws IOException {
        Optional<SegmentSummary> begin =
                isTrusted ? Optional.empty() : snapshots.newestSummary(segment.baseOffset(), checkpoints.trustedEnd());
        if (begin.isPresent() && segment.resumeBehind(begin.get())) {
            lastEpoch = OptionalInt.of(begin.get().lastEpoch());
            String damage = scanOn(segment);
            boolean isWhole = damage == null && (nextBase < 0 || segment.nextOffset() == nextBase);
            if (isWhole || segment.nextOffset() > begin.get().nextOffset()) {
                return damage;
            }
            // Where not one batch follows, the summary may be of a time before a compaction.
        }
        segment.reset();
        rebuilt.add(segment);
        return scanOn(segment);
    }

    private String scanOn(Segment segment) throws IOException {
        SegmentBatchScanner scanner = new SegmentBatchScanner(
                segment.log(), segment.sizeBytes(), segment.log().sizeBytes(), segment.nextOffset());
        while (scanner.nextVerified()) {
            BatchHeader batch = scanner.header();
            if (segment.isEmpty()) {
                segment.firstAppendAt(Math.min(nowMs, Math.max(0, batch.maxTimestampMs())));
            }
            segment.recordBatch(batch, config.indexIntervalBytes());
            segment.indexes().spill();
            lastEpoch = OptionalInt.of(batch.leaderEpoch());
        }
        return scanner.damage();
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
        if (trusted.isPresent() && lastEpochBelow(trustedTo) != trusted.get().lastEpoch()) {
            trusted = Optional.empty();
        }
        long start = Math.min(startOf(trusted), end);
        EpochHistory epochs = trusted.isPresent()
                ? LeaderEpochReplay.replayEpochs(segments, trusted.get(), trustedTo, end)
                : LeaderEpochReplay.replayEpochs(
                        segments, EpochHistory.EMPTY, segments.getFirst().baseOffset(), end);
        epochs = epochs.startingAt(start, end);
        EpochHistory inFile = written.orElse(EpochHistory.EMPTY);
        if (!checkpoints.isClean() && !epochs.equals(inFile)) {
            files.writeEpochs(epochs);
            inFile = epochs;
        }
        ProducerStates producers = new ProducerStateRecovery(files, segments, snapshots, config.producerBudget(), nowMs)
                .run(checkpoints.highWatermark());
        summarizeRebuilt();
        snapshots.deleteOutdated(start, trustedTo, segments);
        long recorded = Math.min(Math.min(start, checkpoints.logStartOffset()), truncationPoint.orElse(Long.MAX_VALUE));
        return new Opened(segments, start, recorded, epochs, inFile, producers, metadata, truncationPoint.isPresent());
    }

    /** The log start, which the history of epochs knows as well: its first epoch begins nowhere below. */
    private long startOf(Optional<EpochHistory> trusted) {
        long start = Math.max(checkpoints.logStartOffset(), segments.getFirst().baseOffset());
        return trusted.filter(history -> !history.starts().isEmpty())
                .map(history -> Math.max(start, history.starts().getFirst().startOffset()))
                .orElse(start);
    }

    private int lastEpochBelow(long offset) throws IOException {
        if (offset <= segments.getFirst().baseOffset()) {
            return -1;
        }
        if (offset == segments.getLast().nextOffset() && lastEpoch.isPresent()) {
            return lastEpoch.getAsInt();
        }
        SegmentView segment = LeaderEpochReplay.viewOf(segments, offset - 1);
        return segment.seek(offset - 1).header().leaderEpoch();
    }
}
