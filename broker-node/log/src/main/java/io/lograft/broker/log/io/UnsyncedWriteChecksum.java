package io.lograft.broker.log.io;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.zip.CRC32C;

/**
 * The checksum of a file's small appends since its last fsync. It allows the file's descriptor to be closed without an
 * fsync.
 *
 * <p>The OS keeps a write-back error as long as it caches the file, and the next fsync reports it. It may drop a closed
 * file from its cache, but then drops the pages too. So the appends are durable if an fsync succeeds and they can be
 * read back afterwards. Used by one thread at a time.
 */
final class UnsyncedWriteChecksum {
    /** Bulk writes get no checksum. An fsync costs little beside them. */
    private static final int WRITE_BYTES_MAX = 16 << 10;

    /** Bounds what an fsync has to read back. */
    private static final int SIZE_BYTES_MAX = 1 << 20;

    private final CRC32C crc = new CRC32C();
    private long start;
    private int sizeBytes;
    private boolean isComplete = true;
    private boolean isInDoubt;

    /** True if the checksum covers all changes since the last fsync. */
    boolean isComplete() {
        return isComplete;
    }

    /** True if the checksum can cover such a write too. */
    boolean isContinuedBy(long position, long writeBytes) {
        return isComplete
                && (sizeBytes == 0 || position == start + sizeBytes)
                && writeBytes <= Math.min(WRITE_BYTES_MAX, SIZE_BYTES_MAX - sizeBytes);
    }

    /** Adds a write that has succeeded. */
    void add(long position, ByteBuffer bytes) {
        if (!isContinuedBy(position, bytes.remaining())) {
            markIncomplete();
            return;
        }
        start = position - sizeBytes;
        sizeBytes += bytes.remaining();
        crc.update(bytes);
    }

    /** The file has a change that the checksum does not cover. */
    void markIncomplete() {
        isComplete = false;
    }

    /** The descriptor was closed without an fsync. */
    void markInDoubt() {
        isInDoubt = true;
    }

    /** True if an fsync alone does not prove that the appends are durable. */
    boolean isInDoubt() {
        return isInDoubt;
    }

    /** True if the file has the bytes that were added. */
    boolean isIntactIn(FileChannel channel) throws IOException {
        CRC32C found = new CRC32C();
        ByteBuffer piece = ByteBuffer.allocate(Math.min(sizeBytes, WRITE_BYTES_MAX));
        for (int read = 0; read < sizeBytes; read += piece.limit()) {
            piece.clear().limit(Math.min(piece.capacity(), sizeBytes - read));
            if (channel.read(piece, start + read) < 0) {
                return false;
            }
            found.update(piece.flip());
        }
        return found.getValue() == crc.getValue();
    }
}
