package io.lograft.broker.log.journal;

import io.lograft.broker.log.io.DirectIo;
import io.lograft.broker.log.io.LogFile;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * The open file of a log directory's write-ahead journal. The file is filled with zeros ahead of the write position, so
 * writes go to space that is already allocated, and an fsync seldom has to record a new size or allocation. Used by one
 * thread at a time.
 */
final class JournalFile {
    private static final int GROWTH_BYTES = 256 << 10;
    private static final ByteBuffer ZEROS = DirectIo.allocate(GROWTH_BYTES).asReadOnlyBuffer();

    private final LogFile file;
    private final int halfBytes;
    /** For each half, how much of it has been written, with blocks or with zeros. */
    private final int[] preparedBytes = new int[2];
    /** For each half, where the blocks end that have not been erased. */
    private final int[] blocksEnd = new int[2];

    JournalFile(LogFile file, int halfBytes) {
        this.file = file;
        this.halfBytes = halfBytes;
    }

    static ByteBuffer zeros(int count) {
        return ZEROS.slice(0, count);
    }

    /** Writes a block at a position in a half, without an fsync. */
    void write(int half, int position, ByteBuffer block) throws IOException {
        int end = position + block.remaining();
        blocksEnd[half] = Math.max(blocksEnd[half], end);
        file.write((long) half * halfBytes + position, block);
        if (end > preparedBytes[half]) {
            int ahead = Math.min(halfBytes, end + GROWTH_BYTES);
            fill(half, end, ahead);
            preparedBytes[half] = ahead;
        }
    }

    /** Overwrites the old blocks that follow a position in a half, without an fsync. */
    void eraseFrom(int half, int position) throws IOException {
        fill(half, position, blocksEnd[half]);
        blocksEnd[half] = position;
    }

    private void fill(int half, int from, int to) throws IOException {
        for (int at = from; at < to; at += GROWTH_BYTES) {
            file.write((long) half * halfBytes + at, zeros(Math.min(GROWTH_BYTES, to - at)));
        }
    }

    void force() throws IOException {
        file.force();
    }

    void close() throws IOException {
        file.close();
    }
}
