package io.lograft.broker.log;

import io.lograft.broker.log.io.AtomicFileIo;
import io.lograft.broker.log.io.FileStore.OpenMode;
import io.lograft.broker.log.io.LogFile;
import io.lograft.broker.log.state.ProducerSnapshotCodec;
import io.lograft.broker.log.state.ProducerStates;
import io.lograft.broker.log.state.SegmentSummary;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Stores a partition's producer snapshots. An instance lists them once, for log recovery. Each file ends with a summary of
 * a log segment, which lets the broker open that segment without scanning it. This class reads those summaries too.
 *
 * <p>When a log is opened, it keeps the snapshots at a segment's base offset, the newest one below the recovery point
 * with all later ones, and those up to the log start. It deletes the others.
 */
final class ProducerSnapshotFiles {
    private final PartitionFiles files;
    private final NavigableSet<Long> offsets;
    private final Map<Long, Optional<SegmentSummary>> summaries = new HashMap<>();

    private ProducerSnapshotFiles(PartitionFiles files, NavigableSet<Long> offsets) {
        this.files = files;
        this.offsets = offsets;
    }

    static ProducerSnapshotFiles list(PartitionFiles files) throws IOException {
        return new ProducerSnapshotFiles(files, new TreeSet<>(files.offsets(PartitionFiles.SNAPSHOT_SUFFIX)));
    }

    /**
     * Writes a producer snapshot durably, in one step: one that is there already may be all that is known of producers.
     */
    static void write(PartitionFiles files, long offset, byte[] content) throws IOException {
        AtomicFileIo.replace(files.store(), files.path(offset, PartitionFiles.SNAPSHOT_SUFFIX), content);
    }

    /** The producers at this offset; empty if there is no snapshot that is whole. */
    Optional<List<ProducerStates.Entry>> producersAt(long offset) throws IOException {
        return offsets.contains(offset)
                ? ProducerSnapshotCodec.decode(AtomicFileIo.readOrEmpty(files.store(), path(offset)))
                : Optional.empty();
    }

    /** The offsets of the snapshots between two offsets, both included. */
    List<Long> newestFirst(long from, long to) {
        return from > to
                ? List.of()
                : List.copyOf(offsets.subSet(from, true, to, true).reversed());
    }

    /** The summary at this offset of the segment that ends there; reads nothing else of the snapshot. */
    Optional<SegmentSummary> summaryAt(long offset) throws IOException {
        if (!offsets.contains(offset)) {
            return Optional.empty();
        }
        if (!summaries.containsKey(offset)) {
            summaries.put(offset, readSummary(offset));
        }
        return summaries.get(offset);
    }

    private Optional<SegmentSummary> readSummary(long offset) throws IOException {
        try (LogFile file = files.store().open(path(offset), OpenMode.READ)) {
            int size = (int) Math.min(file.sizeBytes(), SegmentSummary.SIZE_BYTES_MAX);
            return SegmentSummary.decodeLast(new BadSectorReader(file).bytesAt(file.sizeBytes() - size, size))
                    .filter(summary -> summary.nextOffset() == offset);
        }
    }

    /** Returns the newest summary at or below {@code to} of the segment with this base offset. */
    Optional<SegmentSummary> newestSummary(long baseOffset, long to) throws IOException {
        for (Long offset = offsets.floor(to); offset != null && offset >= baseOffset; offset = offsets.lower(offset)) {
            Optional<SegmentSummary> summary = summaryAt(offset).filter(known -> known.baseOffset() == baseOffset);
            if (summary.isPresent()) {
                return summary;
            }
        }
        return Optional.empty();
    }

    NavigableSet<Long> offsets() {
        return new TreeSet<>(offsets);
    }

    /** Returns all intact summaries, by their offsets. */
    NavigableMap<Long, SegmentSummary> summaries() throws IOException {
        NavigableMap<Long, SegmentSummary> all = new TreeMap<>();
        for (long offset : offsets) {
            summaryAt(offset).ifPresent(summary -> all.put(offset, summary));
        }
        return all;
    }

    /** Deletes those above this offset; true if there were any. */
    boolean deleteAbove(long offset) throws IOException {
        List<Long> above = List.copyOf(offsets.tailSet(offset, false));
        for (long each : above) {
            files.store().delete(path(each));
            offsets.remove(each);
        }
        return !above.isEmpty();
    }

    /**
     * Deletes the snapshots between two offsets that lie within a segment, but for the newest of them. Each clean stop
     * leaves one, and so does a compaction that was interrupted, or done by version 0.2.0 or older.
     */
    void deleteOutdated(long startOffset, long recoveryPoint, List<Segment> segments) throws IOException {
        Long newest = offsets.floor(recoveryPoint);
        if (newest == null || newest <= startOffset) {
            return;
        }
        Set<Long> outdated = new TreeSet<>(offsets.subSet(startOffset, false, newest, false));
        segments.forEach(segment -> outdated.remove(segment.baseOffset()));
        for (long each : outdated) {
            files.store().delete(path(each));
            offsets.remove(each);
        }
    }

    private String path(long offset) {
        return files.path(offset, PartitionFiles.SNAPSHOT_SUFFIX);
    }
}
