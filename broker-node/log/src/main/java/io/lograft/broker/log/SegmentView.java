package io.lograft.broker.log;

import io.lograft.broker.log.io.LogFile;
import io.lograft.broker.log.state.AbortIndex;
import java.io.IOException;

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
        AbortIndex aborts) {

    /** A scanner that stands on the batch that holds the offset, which lies in the segment. */
    SegmentBatchScanner seek(long offset) throws IOException {
        return near(offset).seek(offset);
    }

    /** Where the last batch that lies wholly below the offset ends. */
    long endBelow(long offset) throws IOException {
        return near(offset - 1).endBelow(offset);
    }

    /**
     * A scanner at or before the batch that holds the offset. An index entry that leads astray costs a scan from
     * the segment's start, nothing else.
     */
    private SegmentBatchScanner near(long offset) throws IOException {
        int entry = offsets.floor(offset - baseOffset);
        if (entry >= 0) {
            int position = offsets.value(entry);
            long lastOffset = baseOffset + offsets.key(entry);
            SegmentBatchScanner scanner = new SegmentBatchScanner(log, Math.max(position, 0), sizeBytes, -1);
            if (position >= 0 && scanner.nextHeader() && scanner.header().lastOffset() == lastOffset) {
                return scanner;
            }
        }
        return new SegmentBatchScanner(log, 0, sizeBytes, baseOffset);
    }
}
