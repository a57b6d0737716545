package io.lograft.broker.dump;

import io.lograft.broker.log.io.ReadOnlyFiles.ReadOnlyFile;
import io.lograft.record.BatchFault;
import io.lograft.record.BatchHeader;
import io.lograft.record.BatchWalker;
import io.lograft.record.DecodedRecord;
import io.lograft.record.LegacyCursor;
import io.lograft.record.RecordBatch;
import io.lograft.record.RecordCursor;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.function.Consumer;

/**
 * Iterates over the batches of a segment file of any format version, for {@code log dump}. Checksums are computed in
 * chunks, so a batch is loaded only if its records are needed, and only up to a size limit. The scan continues past a
 * wrong checksum, and stops at bytes that are no batch. Not thread-safe.
 */
final class SegmentDumpScanner {
    /** Batches above this are checked by their checksum, but their records are not looked into. */
    static final int RECORDS_BYTES_MAX = 32 << 20;

    private static final int WINDOW_BYTES = 64 << 10;
    private static final int LEGACY_LENGTH_MIN = 14;

    /** How much of each batch is read. */
    enum Depth {
        HEADERS,
        CHECKSUMS,
        RECORDS
    }

    private final BatchWalker<IOException> walker;
    private final Depth depth;
    private DumpedBatch frame;

    SegmentDumpScanner(ReadOnlyFile file, long position, long end, Depth depth) {
        this.walker = new BatchWalker<>(file::read, SegmentDumpScanner::damageAt, position, end, WINDOW_BYTES);
        this.depth = depth;
    }

    /** Advances to the next batch. Returns false at the end, or at bytes that are no batch. */
    boolean next() throws IOException {
        if (walker.next()) {
            frame = walker.magic() == BatchHeader.MAGIC ? batch() : new Message(walker.position(), walker.copy());
            return true;
        }
        if (walker.damage() != null) {
            frame = null;
        }
        return false;
    }

    /** Describes damage that hides the start of the next batch, or returns null. Only such damage stops a dump. */
    private static String damageAt(BatchWalker<IOException> at) throws IOException {
        long left = at.bytesLeft();
        if (!at.load(BatchWalker.PREFIX_BYTES)) {
            return "the file ends within a batch header, " + left + " bytes of it are there";
        }
        byte magic = at.magic();
        if (magic < 0 || magic > BatchHeader.MAGIC) {
            return "magic " + magic + " is not 0, 1 or 2";
        }
        boolean isLegacy = magic < BatchHeader.MAGIC;
        long size = at.statedSizeBytes();
        long smallest = isLegacy ? BatchHeader.LOG_OVERHEAD_BYTES + LEGACY_LENGTH_MIN : BatchHeader.SIZE_BYTES;
        if (size < smallest || size > Integer.MAX_VALUE) {
            return "a batch cannot have " + size + " bytes";
        }
        if (size > left) {
            return "a batch of " + size + " bytes reaches beyond the end, " + left + " bytes of it are there";
        }
        if (isLegacy) {
            return size > RECORDS_BYTES_MAX
                    ? "a message of " + size + " bytes is more than " + RECORDS_BYTES_MAX
                    : null;
        }
        return at.load(BatchHeader.SIZE_BYTES) ? null : "the file ended while it was read";
    }

    private DumpedBatch batch() throws IOException {
        BatchHeader header = walker.header();
        if (depth == Depth.RECORDS && header.sizeBytes() <= RECORDS_BYTES_MAX) {
            // The checksum is that of the copy, because a running broker may change the file between two reads.
            ByteBuffer bytes = walker.copy();
            boolean isValid = BatchHeader.read(bytes, 0).equals(header)
                    && RecordBatch.at(bytes, 0).verifyCrc();
            return new Batch(walker.position(), header, isValid, bytes);
        }
        return new Batch(walker.position(), header, depth == Depth.HEADERS || walker.hasValidChecksum(header), null);
    }

    DumpedBatch frame() {
        return frame;
    }

    /** Where the frame found last ends. */
    long nextPosition() {
        return walker.nextPosition();
    }

    /** Why no batch follows; null at the end. */
    String damage() {
        return walker.damage();
    }

    /** A batch of format 2. */
    private record Batch(long position, BatchHeader header, boolean isValid, ByteBuffer bytes) implements DumpedBatch {
        @Override
        public int sizeBytes() {
            return header.sizeBytes();
        }

        @Override
        public long baseOffset() {
            return header.baseOffset();
        }

        @Override
        public long lastOffset() {
            return header.lastOffset();
        }

        @Override
        public long maxTimestampMs() {
            return header.maxTimestampMs();
        }

        @Override
        public int recordCount() {
            return header.recordCount();
        }

        @Override
        public BatchFault forEachRecord(Consumer<DecodedRecord> consumer) {
            RecordCursor records = RecordBatch.at(bytes, 0).records();
            while (records.advance()) {
                consumer.accept(records.record());
            }
            return records.fault().orElse(null);
        }
    }

    /** A message of format 0 or 1, or a wrapper of some. */
    private static final class Message implements DumpedBatch {
        private final long position;
        private final ByteBuffer bytes;
        private final long offset;
        private final BatchFault fault;
        private long baseOffset;
        private long maxTimestampMs = -1;
        private int recordCount;

        Message(long position, ByteBuffer bytes) {
            this.position = position;
            this.bytes = bytes;
            this.offset = bytes.getLong(0);
            this.baseOffset = offset;
            this.fault = forEachRecord(record -> {
                baseOffset = Math.min(baseOffset, record.offset());
                maxTimestampMs = Math.max(maxTimestampMs, record.timestampMs());
                recordCount++;
            });
        }

        @Override
        public long position() {
            return position;
        }

        @Override
        public int sizeBytes() {
            return bytes.limit();
        }

        @Override
        public long baseOffset() {
            return baseOffset;
        }

        @Override
        public long lastOffset() {
            return offset;
        }

        @Override
        public long maxTimestampMs() {
            return maxTimestampMs;
        }

        @Override
        public int recordCount() {
            return recordCount;
        }

        @Override
        public boolean isValid() {
            return fault == null;
        }

        @Override
        public BatchHeader header() {
            return null;
        }

        @Override
        public ByteBuffer bytes() {
            return bytes;
        }

        @Override
        public BatchFault forEachRecord(Consumer<DecodedRecord> consumer) {
            LegacyCursor records = LegacyCursor.over(bytes, RecordCursor.DECOMPRESSED_BYTES_MAX);
            while (records.advance()) {
                consumer.accept(records.record());
            }
            return records.fault().orElse(null);
        }
    }
}
