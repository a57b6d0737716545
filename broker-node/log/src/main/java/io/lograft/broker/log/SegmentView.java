package io.lograft.broker.log;

import io.lograft.broker.log.IntactBatchFinder.Boundary;
import io.lograft.broker.log.io.LogFile;
import io.lograft.broker.log.state.AbortIndex;
import io.lograft.broker.log.state.EpochHistory;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** An immutable snapshot of a log segment, for reading threads. */
record SegmentView(
        long baseOffset,
        long nextOffset,
        LogFile log,
        int sizeBytes,
        IndexFile.View offsets,
        IndexFile.View times,
        long maxTimestampMs,
        long firstAppendMs,
        AbortIndex aborts,
        List<SegmentDamage> damage) {

    /** A scanner that stands on the batch that holds the offset, which lies in the segment. */
    SegmentBatchScanner seek(long offset) throws IOException {
        return near(offset).seek(offset);
    }

    /** Returns where the last batch that lies wholly below the offset ends. In a damaged range, that is the offset itself. */
    long endBelow(long offset) throws IOException {
        SegmentWalker walker = walk(offset, EpochHistory.EMPTY).seek(offset);
        return walker.isAtDamage() ? offset : walker.header().baseOffset();
    }

    /** Returns a walker that stands at some intact batch up to the offset, or else at the segment's start. */
    SegmentWalker walk(long offset, EpochHistory epochs) throws IOException {
        return new SegmentWalker(
                log, intactBatchUpTo(offset), new Boundary(sizeBytes, nextOffset), offsets.batches(baseOffset), epochs);
    }

    private Boundary intactBatchUpTo(long offset) throws IOException {
        BadSectorReader file = new BadSectorReader(log);
        for (int entry = offsets.floorIfReadable(offset - baseOffset);
                entry >= 0 && offsets.key(entry) >= 0;
                entry = offsets.floorIfReadable(offsets.key(entry) - 1)) {
            SegmentBatchScanner scanner = file.scanner(Math.max(offsets.value(entry), 0), sizeBytes, -1);
            if (scanner.nextHeader()
                    && scanner.header().lastOffset() == baseOffset + offsets.key(entry)
                    && scanner.hasValidChecksum()) {
                return new Boundary(scanner.position(), scanner.header().baseOffset());
            }
        }
        return new Boundary(0, baseOffset);
    }

    Optional<SegmentDamage> damageAt(long offset) {
        return damage.stream().filter(each -> each.range().contains(offset)).findFirst();
    }

    /**
     * Returns a scanner at or before the batch that holds the offset, and behind any known damage before it. A wrong index
     * entry costs only a longer scan.
     */
    private SegmentBatchScanner near(long offset) throws IOException {
        Boundary start = new Boundary(0, baseOffset);
        for (SegmentDamage each : damage) {
            if (each.range().endOffset() <= offset) {
                start = new Boundary(each.endPosition(), each.range().endOffset());
            }
        }
        int entry = offsets.floor(offset - baseOffset);
        IndexFile.Entry indexed = entry < 0 ? null : offsets.read(entry, 1).getFirst();
        if (indexed != null && indexed.value() >= start.position()) {
            SegmentBatchScanner scanner = new SegmentBatchScanner(log, indexed.value(), sizeBytes, -1);
            if (scanner.nextHeader() && scanner.header().lastOffset() == baseOffset + indexed.key()) {
                return scanner;
            }
        }
        return new SegmentBatchScanner(log, start.position(), sizeBytes, start.offset());
    }
}
