package io.lograft.cli.migration.files;

import io.lograft.record.BatchHeader;
import io.lograft.record.BatchWalker;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;

/**
 * Iterates over the frames of a Kafka segment file. A frame is a v2 record batch or a v0 or v1 message, which all have
 * their offset, size and magic at the same positions. It reads the file lazily, one window at a time.
 */
final class KafkaSegmentScanner implements AutoCloseable {
    /** Kafka may allocate a segment in advance. This ends the walk as damage does, but is none. */
    private static final String UNWRITTEN = "the rest was never written to";

    private static final ByteBuffer ZEROS = ByteBuffer.allocate(BatchWalker.PREFIX_BYTES);

    private final Path file;
    private final FileChannel channel;
    private final JournalSegmentOverlay overlay;
    private final BatchWalker<IOException> walker;

    /** Below it no frame may begin. */
    private long nextOffset;
    /** The offset to report if the current frame is damaged. All offsets below it are intact. */
    private long damageOffset;

    /**
     * Opens the file.
     *
     * @param firstOffset the least that the first frame may have
     * @param windowBytes read at once
     */
    KafkaSegmentScanner(Path file, JournalSegmentOverlay overlay, long firstOffset, int windowBytes)
            throws IOException {
        this.file = file;
        this.overlay = overlay;
        this.channel = FileChannel.open(file);
        this.walker = new BatchWalker<>(this::read, this::damageAt, 0, overlay.sizeBytes(channel), windowBytes);
        this.nextOffset = firstOffset;
    }

    /** Moves to the next frame; false at the end, where a file may have room that was never written to. */
    boolean advance() throws IOException {
        damageOffset = nextOffset;
        if (walker.next()) {
            nextOffset = lastOffset() + 1;
            return true;
        }
        if (walker.damage() != null && !walker.damage().equals(UNWRITTEN)) {
            throw damaged(walker.damage());
        }
        return false;
    }

    /** Offsets may have gaps, which Kafka's compaction leaves, but never go back. */
    private String damageAt(BatchWalker<IOException> at) throws IOException {
        long left = at.bytesLeft();
        if (!at.load(BatchWalker.PREFIX_BYTES)) {
            return "only " + left + " bytes follow";
        }
        if (at.loaded(BatchWalker.PREFIX_BYTES).equals(ZEROS)) {
            return UNWRITTEN;
        }
        long length = at.statedSizeBytes();
        int magic = at.magic();
        if (length < BatchWalker.PREFIX_BYTES || length > left || length > Integer.MAX_VALUE - 8) {
            return "a batch of " + length + " bytes where " + left + " follow";
        }
        if (magic < 0 || magic > BatchHeader.MAGIC || (magic == BatchHeader.MAGIC && !hasHeader(at, length))) {
            return "a batch of " + length + " bytes in format " + magic;
        }
        return lastOffset() < nextOffset ? "a batch ends at offset " + lastOffset() : null;
    }

    private static boolean hasHeader(BatchWalker<IOException> at, long length) throws IOException {
        return length >= BatchHeader.SIZE_BYTES && at.load(BatchHeader.SIZE_BYTES);
    }

    /** Returns true if the current entry has Kafka's message format 0 or 1. */
    boolean isOldFormat() {
        return walker.magic() < BatchHeader.MAGIC;
    }

    /** A compressed set of old messages has the offset of its last one. */
    long lastOffset() {
        return isOldFormat()
                ? walker.loaded(BatchWalker.PREFIX_BYTES).getLong(BatchHeader.BASE_OFFSET_POSITION)
                : header().lastOffset();
    }

    /** The header of a batch of format version 2. */
    BatchHeader header() {
        return walker.header();
    }

    int sizeBytes() {
        return (int) walker.statedSizeBytes();
    }

    /** All of the frame, in an array of its own. */
    ByteBuffer bytes() throws IOException {
        return walker.copy();
    }

    DamagedImportSegmentException damaged(String what) {
        return new DamagedImportSegmentException(file, walker.position(), damageOffset, what);
    }

    private int read(ByteBuffer target, long position) throws IOException {
        int count = target.remaining();
        while (target.hasRemaining()) {
            if (overlay.read(channel, target, position + count - target.remaining()) <= 0) {
                throw damaged("the file ends at position " + (position + count - target.remaining()));
            }
        }
        return count;
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
