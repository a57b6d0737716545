package io.lograft.broker.log;

import io.lograft.broker.log.io.LogFile;
import io.lograft.broker.log.state.StoredBatchChecks;
import io.lograft.record.BatchHeader;
import io.lograft.record.BatchWalker;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * Iterates over the batches of a log segment, reading only their headers or also verifying their checksums. Anything
 * other than a batch that continues the log counts as damage. It does not judge leader epochs, which the log's
 * history decides. Each instance does one scan, on one thread.
 */
final class SegmentBatchScanner {
    private static final int WINDOW_BYTES = 64 << 10;

    private final LogFile file;
    private final BatchWalker<IOException> walker;
    private long expectedOffset;
    private long position = -1;
    private BatchHeader header;
    private boolean isVerifying;

    /**
     * Makes a scanner.
     *
     * @param position where a batch begins
     * @param endPosition where the scan ends
     * @param expectedOffset offset of the first batch, -1 where it is not known
     */
    SegmentBatchScanner(LogFile file, long position, long endPosition, long expectedOffset) {
        this(file, file::read, position, endPosition, expectedOffset);
    }

    /** Creates a scanner that reads the file through the given source. */
    SegmentBatchScanner(
            LogFile file,
            BatchWalker.Source<IOException> source,
            long position,
            long endPosition,
            long expectedOffset) {
        this.file = file;
        this.walker = new BatchWalker<>(source, this::damageAt, position, endPosition, WINDOW_BYTES);
        this.expectedOffset = expectedOffset;
    }

    /** Advances to the next batch, and reads only its header. Returns false at the end or at damage. */
    boolean nextHeader() throws IOException {
        return next(false);
    }

    /** Goes to the next batch and verifies its checksum. False at the end or at a damage. */
    boolean nextVerified() throws IOException {
        return next(true);
    }

    /**
     * Advances, if necessary, to the first batch that ends at or after the offset.
     *
     * @throws CorruptLogException if the scan ends or finds damage before that
     */
    SegmentBatchScanner seek(long offset) throws IOException {
        while (header == null || header.lastOffset() < offset) {
            if (!nextHeader()) {
                throw damage() != null
                        ? corruption()
                        : new CorruptLogException(file.path(), nextPosition(), offset, "the segment ends before");
            }
        }
        return this;
    }

    private boolean next(boolean isVerified) throws IOException {
        isVerifying = isVerified;
        return walker.next();
    }

    /** Takes the batch at the walker's position as the one found last, unless it is damaged. */
    private String damageAt(BatchWalker<IOException> at) throws IOException {
        if (!at.load(BatchHeader.SIZE_BYTES)) {
            return "the file ends within a batch header";
        }
        BatchHeader found = at.header();
        String damage = StoredBatchChecks.damageOf(found, at.magic(), expectedOffset, Integer.MIN_VALUE);
        if (damage == null && found.sizeBytes() > at.bytesLeft()) {
            damage = "a batch of " + found.sizeBytes() + " bytes reaches beyond the end of the file";
        }
        if (damage == null && isVerifying) {
            damage = checksumDamage(found);
        }
        if (damage == null) {
            header = found;
            position = at.position();
            expectedOffset = found.nextOffset();
        }
        return damage;
    }

    private String checksumDamage(BatchHeader found) throws IOException {
        if (!walker.load(found.sizeBytes())) {
            return "the file ends within a batch";
        }
        return walker.hasValidChecksum(found) ? null : "the checksum does not match";
    }

    /** Verifies the checksum of the batch found last, after {@link #nextHeader}. */
    void requireChecksum() throws IOException {
        String fault = checksumDamage(header);
        if (fault != null) {
            throw new CorruptLogException(file.path(), position, header.baseOffset(), fault);
        }
    }

    /** Verifies the current batch's checksum in pieces, so that a damaged length field cannot cause a large allocation. */
    boolean hasValidChecksum() throws IOException {
        if (header.sizeBytes() <= WINDOW_BYTES) {
            return checksumDamage(header) == null;
        }
        return walker.hasValidChecksum(header);
    }

    /** The batch found last. */
    BatchHeader header() {
        return header;
    }

    /** Where the batch found last begins. */
    long position() {
        return position;
    }

    /** Where the batch found last ends; the start of the scan before the first. */
    long nextPosition() {
        return walker.nextPosition();
    }

    /** The offset that follows the batch found last. */
    long nextOffset() {
        return expectedOffset;
    }

    /** The bytes of the batch found last, which must have been verified; valid until the next step. */
    ByteBuffer bytes() {
        return walker.loaded(header.sizeBytes());
    }

    /** The damage that stopped the scan; null if it was the end. */
    String damage() {
        return walker.damage();
    }

    CorruptLogException corruption() {
        return new CorruptLogException(file.path(), nextPosition(), expectedOffset, damage());
    }
}
