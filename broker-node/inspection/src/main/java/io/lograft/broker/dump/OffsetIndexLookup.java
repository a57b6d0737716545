package io.lograft.broker.dump;

import java.io.Closeable;
import java.io.IOException;
import java.util.Optional;

/**
 * Uses a segment's offset index to find the file position at which {@code log dump} starts scanning for an offset.
 * Without an index, the scan starts at the beginning of the segment.
 */
final class OffsetIndexLookup implements Closeable {
    private final Optional<IndexCursor> index;

    private OffsetIndexLookup(Optional<IndexCursor> index) {
        this.index = index;
    }

    static OffsetIndexLookup open(String logPath) throws IOException {
        String stem = LogDumpFileNames.stem(logPath);
        return new OffsetIndexLookup(
                IndexCursor.open(stem + LogDumpFileNames.OFFSET_INDEX, IndexCursor.OFFSET_ENTRY_BYTES));
    }

    /** Position of a batch that ends at or before the offset, by the index; 0 where it says nothing. */
    long positionOf(long offset, long base) throws IOException {
        long position = 0;
        while (index.isPresent()
                && offset > base
                && index.get().next()
                && base + index.get().key() <= offset) {
            position = Integer.toUnsignedLong(index.get().value());
        }
        return position;
    }

    @Override
    public void close() throws IOException {
        if (index.isPresent()) {
            index.get().close();
        }
    }
}
