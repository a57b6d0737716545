package io.lograft.broker.log;

import io.lograft.broker.invariant.Check;
import io.lograft.broker.log.IntactBatchFinder.Boundary;
import io.lograft.broker.log.config.LogConfig;
import io.lograft.broker.log.damage.KnownDamage;
import io.lograft.broker.log.damage.ProducerStateGap;
import io.lograft.broker.log.io.DiskFullException;
import io.lograft.broker.log.io.FileStore;
import io.lograft.broker.log.state.EpochHistory;
import io.lograft.broker.log.state.ProducerSnapshotCodec;
import io.lograft.broker.log.state.ProducerStates;
import io.lograft.model.TopicPartition;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Changes the files of a closed log as a recovery has planned, and then opens the log. It decides nothing. A crash may
 * interrupt each method, and the next survey then finds what is left to do. Used once, by one thread, which must call
 * {@link #close} in any case.
 */
public final class LogLoader implements AutoCloseable {

    /**
     * What the recovery has decided about the log as a whole.
     *
     * @param recordedLogStart the log start that would survive another crash
     * @param recoveryPoint the side files were complete below this offset
     */
    public record Outcome(
            long logStartOffset, long recordedLogStart, long recoveryPoint, long highWatermark, EpochHistory epochs) {}

    /** An opened log. */
    record Opened(
            List<Segment> segments,
            long logStartOffset,
            long recordedLogStart,
            EpochHistory epochs,
            EpochHistory writtenEpochs,
            EpochMarkFiles epochMarks,
            ProducerStates producers,
            PartitionMetadataFile.Metadata metadata,
            boolean hasTruncationPoint,
            KnownDamage damage) {}

    private final SegmentSurveyor surveyor;
    private final PartitionFiles files;
    private final PartitionMetadataFile.Metadata metadata;
    private final LogConfig config;
    private final long nowMs;
    private final NavigableMap<Long, Segment> segments = new TreeMap<>();
    /** The segments whose indexes were rebuilt from their first batch on. */
    private final Set<Segment> rebuilt = new HashSet<>();

    private ProducerSnapshotFiles snapshots;
    private EpochHistory writtenEpochs;
    /** Whether the folder's fsync is still due for a change. */
    private boolean isChanged;

    /**
     * Prepares to load the log that this surveyor has read.
     *
     * @throws CorruptLogException if {@code partition.metadata} is missing or damaged
     */
    public LogLoader(SegmentSurveyor surveyor, LogConfig config, long nowMs) throws IOException {
        this.surveyor = surveyor;
        this.files = surveyor.files();
        this.metadata = requireMetadata(files);
        this.config = config;
        this.nowMs = nowMs;
        this.snapshots = surveyor.snapshots();
        this.writtenEpochs = surveyor.sideFiles().history().orElse(EpochHistory.EMPTY);
    }

    /** Opens the log in a folder that {@link LogFolderFiles#createEmpty} has just made. */
    public static PartitionLog openCreated(FileStore store, String folder, TopicPartition name, LogConfig config)
            throws IOException {
        PartitionFiles files = new PartitionFiles(store, folder);
        PartitionMetadataFile.Metadata metadata = requireMetadata(files);
        EpochMarkFiles marks = EpochMarkFiles.read(files);
        boolean hasTruncationPoint = new TruncationPointFile(files).read().isPresent();
        Opened empty = new Opened(
                List.of(Segment.open(files, 0)),
                0,
                0,
                EpochHistory.EMPTY,
                EpochHistory.EMPTY,
                marks,
                new ProducerStates(),
                metadata,
                hasTruncationPoint,
                KnownDamage.NONE);
        return new PartitionLog(name, files, config, empty);
    }

    private static PartitionMetadataFile.Metadata requireMetadata(PartitionFiles files) throws IOException {
        return new PartitionMetadataFile(files)
                .read()
                .orElseThrow(() -> new CorruptLogException(files.directory(), 0, 0, "partition.metadata is invalid"));
    }

    // ---- the steps

    /** Finishes an interrupted swap, deletion or start-over, and deletes leftover files. */
    public void finishInterrupted() throws IOException {
        new LogLeftovers(files).delete();
        snapshots = ProducerSnapshotFiles.list(files);
    }

    /** Records durably that the checkpoints count only up to this offset. */
    public void lowerCheckpoints(long offset) throws IOException {
        new TruncationPointFile(files).lowerTo(offset);
    }

    /** Creates an empty segment, durably. */
    public void createSegment(long baseOffset) throws IOException {
        Segment created = Segment.createFirst(files, baseOffset);
        segments.put(baseOffset, created);
        created.lastAppendAt(files.store().lastModifiedMs(created.log().path()));
        rebuilt.add(created);
        files.store().syncDirectory(files.directory());
    }

    /** Opens a segment with the batches and the indexes that its survey has found. */
    public void loadSegment(SegmentSurvey found) throws IOException {
        Segment segment = Segment.open(files, found.baseOffset());
        segments.put(found.baseOffset(), segment);
        if (!surveyor.handOver(segment)) {
            reindex(segment, new Boundary(found.intactBytes(), found.intactEnd()));
            rebuilt.add(segment);
        } else if (found.source() == SegmentSurvey.Source.BATCHES && found.verifiedFrom() == found.baseOffset()) {
            rebuilt.add(segment);
        }
    }

    private void reindex(Segment segment, Boundary end) throws IOException {
        SegmentWalker walker = segment.walkAll(end);
        segment.reset();
        while (walker.next()) {
            segment.recordFound(walker, config.indexIntervalBytes(), nowMs);
            segment.indexes().spill();
        }
    }

    /** Notes a damaged range of a loaded segment, among its batches or behind them. */
    public void recordDamage(long baseOffset, SegmentDamage damage) {
        Segment segment = segments.get(baseOffset);
        if (damage.range().startOffset() == segment.nextOffset()) {
            segment.recordDamage(damage);
        } else {
            segment.addDamage(damage);
        }
    }

    /** Overwrites the leader epoch of the batch at this position of a loaded segment, durably. */
    public void rewriteEpoch(long baseOffset, long position, int epoch) throws IOException {
        segments.get(baseOffset).rewriteEpoch(position, epoch);
    }

    /** Cuts a loaded segment at this position, where this offset begins. */
    public void cutSegment(long baseOffset, long position, long offset, EpochHistory epochs) throws IOException {
        segments.get(baseOffset).cutAt(new Boundary(position, offset), config.indexIntervalBytes(), epochs);
        isChanged = true;
    }

    /** Deletes a segment that is not loaded. */
    public void deleteSegment(long baseOffset) throws IOException {
        Segment.open(files, baseOffset).delete();
        isChanged = true;
    }

    /** Forces the segments that reach beyond this offset or have new indexes, and deletes the snapshots behind the log. */
    public void flush(long recoveryPoint) throws IOException {
        Segment last = segments.lastEntry().getValue();
        for (Segment segment : segments.values()) {
            if (segment.nextOffset() > recoveryPoint || rebuilt.contains(segment)) {
                if (segment != last) {
                    segment.seal();
                }
                segment.files().force();
                isChanged = true;
            }
        }
        isChanged |= snapshots.deleteAbove(last.nextOffset());
        if (isChanged) {
            files.store().syncDirectory(files.directory());
        }
    }

    /** Empties the log, and restarts it at this offset. Its producers stay, without their open transactions. */
    public void startOver(long offset) throws IOException {
        List<Segment> list = new ArrayList<>(segments.values());
        ProducerStates producers = ProducerStateRebuilder.statesAt(
                files, list, config.producerBudget(), list.getLast().nextOffset(), nowMs);
        new LostProducersMark(files).create();
        LogStartOver startOver = new LogStartOver(files);
        startOver.begin(offset, ProducerStates.withoutOpenTransactions(producers.entries()));
        startOver.finish(offset, list);
        list.getFirst().close();
        segments.clear();
        rebuilt.clear();
        segments.put(offset, Segment.open(files, offset));
        snapshots = ProducerSnapshotFiles.list(files);
    }

    /** Replaces {@code leader-epoch-checkpoint}, durably. */
    public void writeHistory(EpochHistory epochs) throws IOException {
        new EpochHistoryFile(files).write(epochs);
        writtenEpochs = epochs;
    }

    // ---- opening

    /** Rebuilds the producer states from the loaded segments, and returns the log, which takes the segments over. */
    public PartitionLog open(TopicPartition name, Outcome outcome) throws IOException {
        PartitionLog log = new PartitionLog(name, files, config, complete(outcome));
        segments.clear();
        return log;
    }

    /** Leaves the side files as {@link #open} does, for a log that stays closed. Returns its damage. */
    public KnownDamage settle(Outcome outcome) throws IOException {
        return complete(outcome).damage();
    }

    private Opened complete(Outcome outcome) throws IOException {
        List<Segment> list = List.copyOf(segments.values());
        long end = list.getLast().nextOffset();
        Check.atMost(outcome.logStartOffset(), end, "a recovered log starts behind its end");
        EpochMarkFiles marks = EpochMarkFiles.read(files);
        marks.recover(outcome.epochs(), outcome.recoveryPoint(), end);

        ProducerStateRecovery producerRecovery =
                new ProducerStateRecovery(files, list, snapshots, config.producerBudget(), nowMs);
        ProducerStates producers = producerRecovery.run(outcome.highWatermark());
        KnownDamage damage = storeDamage(list, producerRecovery.gaps(), outcome.logStartOffset());
        summarizeRebuilt(list.subList(0, list.size() - 1), outcome.epochs());
        snapshots.deleteOutdated(outcome.logStartOffset(), outcome.recoveryPoint(), list);
        return new Opened(
                list,
                outcome.logStartOffset(),
                outcome.recordedLogStart(),
                outcome.epochs(),
                writtenEpochs,
                marks,
                producers,
                metadata,
                new TruncationPointFile(files).read().isPresent(),
                damage);
    }

    /** Records the damage, before any snapshot is written that lacks its batches. */
    private KnownDamage storeDamage(List<Segment> list, List<ProducerStateGap> gaps, long start) throws IOException {
        Optional<KnownDamage> stored = surveyor.sideFiles().damage();
        KnownDamage before = stored.orElse(KnownDamage.NONE);
        KnownDamage damage = before.withGaps(gaps)
                .withGaps(
                        stored.isEmpty() || lacksPlaceholder(before, list)
                                ? List.of(ProducerStateGap.UNKNOWN)
                                : List.of())
                .updated(
                        DamagedRangeTracker.rangesOf(list),
                        start,
                        list.getLast().nextOffset());
        if (stored.isEmpty() || !damage.equals(before)) {
            new KnownDamageFile(files).write(damage);
        }
        return damage;
    }

    /** Returns true if the file of damaged ranges lacks a placeholder, which it does after its deletion. */
    private static boolean lacksPlaceholder(KnownDamage stored, List<Segment> list) {
        return list.stream()
                .flatMap(segment -> segment.damage().stream())
                .filter(SegmentDamage::isPlaceholder)
                .anyMatch(placeholder -> stored.ranges().stream().noneMatch(placeholder.range()::overlaps));
    }

    /** Saves the next start from scanning a rebuilt segment again. The segments must have their aborts by now. */
    private void summarizeRebuilt(List<Segment> closed, EpochHistory epochs) throws IOException {
        try {
            for (Segment segment : closed) {
                if (rebuilt.contains(segment) && segment.damage().isEmpty()) {
                    writeSummary(segment, epochs.epochAt(segment.nextOffset() - 1));
                }
            }
        } catch (DiskFullException notNeeded) {
            return; // The summary only saves work; the next start does this work again.
        }
    }

    private void writeSummary(Segment segment, int epoch) throws IOException {
        Optional<List<ProducerStates.Entry>> producers = snapshots.producersAt(segment.nextOffset());
        if (producers.isPresent()) {
            ProducerSnapshotFiles.write(
                    files,
                    segment.nextOffset(),
                    ProducerSnapshotCodec.encode(producers.get(), Optional.of(segment.summary(epoch))));
        }
    }

    /** Closes the segments, unless an opened log has taken them over. */
    @Override
    public void close() throws IOException {
        for (Segment segment : segments.values()) {
            segment.close();
        }
    }
}
