package io.lograft.broker.log.io;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.zip.CRC32C;

/**
 * The checksum of a file's small appends since its last fsync. It allows the file's descriptor to be closed without an
 * fsync.
 *
 * <p>A later fsync reports a write-back error only if the OS has kept the closed file in its cache. If the OS has
 * evicted the file, the error is lost, but so are the cached pages, and a read shows what is really on disk. So the
 * appends are durable if an fsync succeeds and the bytes read back afterwards match this checksum. Used by one thread
 * at a time.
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

    /** Returns true if the checksum covers all changes since the last fsync. */
    boolean isComplete() {
        return isComplete;
    }

    /**
     * Returns true if the checksum is complete and can also cover this write, which must directly follow the covered
     * bytes and stay within the size limits.
     */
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

    /** Returns true if an fsync alone does not prove that the appends are durable. */
    boolean isInDoubt() {
        return isInDoubt;
    }

    /** Reads the covered range back from the file, and returns true if it matches the checksum. */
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
