package io.lograft.broker.log;

import io.lograft.broker.log.IntactBatchFinder.Boundary;
import io.lograft.broker.log.compact.CompactionCheckpoint;
import io.lograft.broker.log.damage.DamagedRange;
import io.lograft.broker.log.damage.RepairBatchPolicy;
import io.lograft.broker.log.damage.RepairBatches;
import io.lograft.broker.log.io.DiskFault;
import io.lograft.broker.log.io.FileStore;
import io.lograft.broker.log.io.LogFile;
import io.lograft.broker.log.state.EpochHistory;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;

/**
 * Reads the intact batches of logs on which no replica runs, for the repair of another copy. It changes no file, and needs
 * only the segments. Used by one thread, which may block.
 */
public final class KeptLogReader {
    /** A batch that was seen in a file. */
    private record Position(String path, long position, long lastOffset) {}

    private final FileStore store;

    /** Where the last read began. An archive has no indexes, so each read would otherwise scan its segment from the start. */
    private Position lastRead = new Position("", 0, 0);

    public KeptLogReader(FileStore store) {
        this.store = store;
    }

    /** Returns true if the folder has an intact batch in one of these ranges. Throws if a read error leaves that open. */
    public boolean hasAnyOf(String folder, List<DamagedRange> ranges) throws IOException {
        List<IOException> readErrors = new ArrayList<>();
        for (DamagedRange range : ranges) {
            for (long offset = range.startOffset(); offset < range.endOffset(); ) {
                RepairBatches found = read(new PartitionFiles(store, folder), offset, 1, readErrors);
                if (!found.isEmpty()) {
                    return true;
                }
                offset = found.nextOffset();
            }
        }
        if (!readErrors.isEmpty()) {
            throw readErrors.getFirst();
        }
        return false;
    }

    /** Reads about so many bytes of intact batches, from the one that holds this offset. Unreadable sectors count as damage. */
    public RepairBatches read(String folder, long offset, int bytesMax) throws IOException {
        return read(new PartitionFiles(store, folder), offset, bytesMax, new ArrayList<>());
    }

    private RepairBatches read(PartitionFiles files, long offset, int bytesMax, List<IOException> readErrors)
            throws IOException {
        NavigableMap<Long, String> segments = new SegmentSwaps(files).segmentPaths();
        Long base = segments.floorKey(offset);
        long endOffset = Objects.requireNonNullElse(segments.higherKey(offset), Long.MAX_VALUE);
        if (base == null) {
            return RepairBatches.noneBefore(endOffset);
        }
        try (LogFile log = store.open(segments.get(base), FileStore.OpenMode.READ)) {
            IndexFile.View index = readIndex(files.path(base, PartitionFiles.INDEX_SUFFIX));
            // The stored leader epochs may be outdated. The log that takes the batches checks them against its own.
            SegmentWalker walker = new SegmentWalker(
                    log,
                    startFor(log, index, base, offset),
                    new Boundary(log.sizeBytes(), endOffset),
                    index.batches(base),
                    EpochHistory.EMPTY);
            while (walker.nextOffset() <= offset) {
                if (!walker.next()) {
                    return RepairBatches.noneBefore(endOffset);
                }
            }
            if (walker.isAtDamage()) {
                walker.readFailure().ifPresent(readErrors::add);
                return RepairBatches.noneBefore(walker.nextOffset());
            }
            lastRead = new Position(
                    log.path(),
                    walker.nextPosition() - walker.header().sizeBytes(),
                    walker.header().lastOffset());
            RepairBatches intact = LogDamage.intactBatches(walker, bytesMax);
            RepairBatches batches = new RepairBatches(intact.batches(), intact.nextOffset(), readCompaction(files));
            // A rebuild writes fillers for damage below the log start, where another replica may still need the
            // records.
            return base.equals(segments.firstKey()) && batches.compaction().isEmpty()
                    ? batches.takeWhile(batch -> !RepairBatchPolicy.isFiller(batch))
                    : batches;
        }
    }

    private IndexFile.View readIndex(String path) throws IOException {
        if (!store.exists(path)) {
            return new IndexFile(null, IndexFile.OFFSET_ENTRY_BYTES, 0).view();
        }
        try (LogFile file = store.open(path, FileStore.OpenMode.READ)) {
            return new IndexFile(
                            file, IndexFile.OFFSET_ENTRY_BYTES, (int) (file.sizeBytes() / IndexFile.OFFSET_ENTRY_BYTES))
                    .view()
                    .copyFrom(0);
        }
    }

    /** Returns the start of a known intact batch up to the offset, or else that of the segment. */
    private Boundary startFor(LogFile log, IndexFile.View index, long base, long offset) throws IOException {
        int entry = index.floor(offset - base);
        Position known = entry < 0 ? lastRead : new Position(log.path(), index.value(entry), base + index.key(entry));
        if (known.path().equals(log.path()) && known.lastOffset() <= offset && known.position() >= 0) {
            SegmentBatchScanner batch = new BadSectorReader(log).scanner(known.position(), log.sizeBytes(), -1);
            if (batch.nextHeader() && batch.header().lastOffset() == known.lastOffset() && batch.hasValidChecksum()) {
                return new Boundary(known.position(), batch.header().baseOffset());
            }
        }
        return new Boundary(0, base);
    }

    /** Returns empty if the compaction is unknown. An archive has no checkpoint even if its log was compacted. */
    private static Optional<CompactionCheckpoint> readCompaction(PartitionFiles files) throws IOException {
        try {
            return new CompactionCheckpointFiles(files)
                    .read()
                    .filter(found -> !found.equals(CompactionCheckpoint.NOTHING));
        } catch (IOException failed) {
            if (DiskFault.unreadableFile(failed).isEmpty()) {
                throw failed;
            }
            return Optional.empty();
        }
    }
}
