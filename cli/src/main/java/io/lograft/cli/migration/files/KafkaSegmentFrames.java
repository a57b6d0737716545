package io.lograft.cli.migration.files;

import io.lograft.record.BatchHeader;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;

/**
 * Walks the frames of one segment: batches of format version 2, or messages of the older ones, which have their offset,
 * size and version at the same places. Reads no more of the file than is asked for and the window takes.
 */
final class KafkaSegmentFrames implements AutoCloseable {
    private static final int SIZE_BYTES_MIN = BatchHeader.MAGIC_POSITION + 1;

    private final Path file;
    private final FileChannel channel;
    private final long fileSize;
    private final int windowBytes;
    private ByteBuffer window = ByteBuffer.allocate(0);
    private long windowPosition;
    private long position;
    private int size;
    /** Below it no frame may begin. */
    private long nextOffset;
    /** Offsets below are whole, whatever is wrong with this frame. */
    private long damageOffset;

    /**
     * Opens the file.
     *
     * @param firstOffset the least that the first frame may have
     * @param windowBytes read at once
     */
    KafkaSegmentFrames(Path file, long firstOffset, int windowBytes) throws IOException {
        this.file = file;
        this.channel = FileChannel.open(file);
        this.fileSize = channel.size();
        this.windowBytes = windowBytes;
        this.nextOffset = firstOffset;
    }

    /** Moves to the next frame; false at the end, where a file may have room that was never written to. */
    boolean advance() throws IOException {
        position += size;
        size = 0;
        long left = fileSize - position;
        damageOffset = nextOffset;
        if (left == 0 || (left >= SIZE_BYTES_MIN && isBlank())) {
            return false;
        }
        if (left < SIZE_BYTES_MIN) {
            throw damaged("only " + left + " bytes follow");
        }
        ByteBuffer start = read(SIZE_BYTES_MIN);
        long length = start.getInt(BatchHeader.LENGTH_POSITION) + (long) BatchHeader.LOG_OVERHEAD_BYTES;
        int magic = start.get(BatchHeader.MAGIC_POSITION);
        if (length < SIZE_BYTES_MIN || length > left || length > Integer.MAX_VALUE - 8) {
            throw damaged("a batch of " + length + " bytes where " + left + " follow");
        }
        if (magic < 0 || magic > BatchHeader.MAGIC || (magic == BatchHeader.MAGIC && length < BatchHeader.SIZE_BYTES)) {
            throw damaged("a batch of " + length + " bytes in format " + magic);
        }
        size = (int) length;
        if (lastOffset() < nextOffset) {
            throw damaged("a batch ends at offset " + lastOffset());
        }
        nextOffset = lastOffset() + 1;
        return true;
    }

    private boolean isBlank() throws IOException {
        ByteBuffer start = read(SIZE_BYTES_MIN);
        for (int i = 0; i < SIZE_BYTES_MIN; i++) {
            if (start.get(i) != 0) {
                return false;
            }
        }
        return true;
    }

    /** True for messages of formats 0 and 1. */
    boolean isOldFormat() throws IOException {
        return read(SIZE_BYTES_MIN).get(BatchHeader.MAGIC_POSITION) < BatchHeader.MAGIC;
    }

    /** A compressed set of old messages has the offset of its last one. */
    long lastOffset() throws IOException {
        return isOldFormat() ? read(SIZE_BYTES_MIN).getLong(BatchHeader.BASE_OFFSET_POSITION) : header().lastOffset();
    }

    /** The header of a batch of format version 2. */
    BatchHeader header() throws IOException {
        return BatchHeader.read(read(BatchHeader.SIZE_BYTES), 0);
    }

    int sizeBytes() {
        return size;
    }

    /** All of the frame, in an array of its own. */
    ByteBuffer bytes() throws IOException {
        return ByteBuffer.allocate(size).put(read(size)).flip();
    }

    DamagedLogException damaged(String what) {
        return new DamagedLogException(file, position, damageOffset, what);
    }

    /** The first bytes of the frame, valid until the next call. */
    private ByteBuffer read(int count) throws IOException {
        if (position < windowPosition || position + count > windowPosition + window.limit()) {
            int wanted = (int) Math.min(fileSize - position, Math.max(count, windowBytes));
            window = window.capacity() < wanted ? ByteBuffer.allocate(wanted) : window.clear();
            window.limit(wanted);
            windowPosition = position;
            while (window.hasRemaining()) {
                if (channel.read(window, position + window.position()) < 0) {
                    throw new EOFException(file + " became shorter while it was read");
                }
            }
            window.flip();
        }
        return window.slice((int) (position - windowPosition), count);
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
