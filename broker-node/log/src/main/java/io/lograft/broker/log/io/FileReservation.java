package io.lograft.broker.log.io;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * Disk space beyond the end of a {@link LogFile}, and a way to write there without the page cache. While it is open,
 * writes to the file fail neither for lack of descriptors, nor within that space for lack of room. The file's size does
 * not change. Its methods count as writes to the file, so only one thread at a time may call them.
 */
public interface FileReservation extends Closeable {

    /** Reserves the space up to this size of the file. Returns false if the disk is full, or cannot reserve space. */
    boolean extendTo(long sizeBytes) throws IOException;

    /**
     * Writes whole pages from {@link DirectIo#allocate} past the page cache. They still need an fsync. Returns false if that
     * did not work for any reason. Any part may then have been written, and the caller must write all with {@link
     * LogFile#write}, which shows a fault of the disk.
     */
    boolean writeDirectly(long position, List<ByteBuffer> pages) throws IOException;

    /** Frees all space beyond the file's end, even if an earlier process has reserved it. It must precede the file's close. */
    @Override
    void close() throws IOException;
}
