package io.lograft.broker.log.io;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * An open file of the log storage layer. Any thread may read, even during a write, but only one thread at a time may
 * write or truncate. All methods except {@link #close} and {@link #path} throw
 * {@link java.nio.channels.ClosedChannelException} once the file is closed.
 */
public interface LogFile extends Closeable {

    /** The path it was opened under. */
    String path();

    /**
     * Fills the buffer from the position, as far as the file goes. Returns the number of bytes read, which is less than
     * remained in the buffer only where the file ends; 0 at or beyond its end.
     */
    int read(ByteBuffer target, long position) throws IOException;

    /**
     * Writes all of the sources, one after the other, from the position. After a failure any part of them may have been
     * written.
     */
    void write(long position, ByteBuffer... sources) throws IOException;

    /**
     * Opens a reservation, which has no space yet. Returns empty if the platform has none, or descriptors are short. The file
     * must not be cut while it is open.
     */
    default Optional<FileReservation> openReservation() throws IOException {
        return Optional.empty();
    }

    /** Cuts the file; does nothing where it is not longer. */
    void truncate(long sizeBytes) throws IOException;

    /** Makes all bytes written so far durable. */
    void force() throws IOException;

    /** Advises that the first bytes will not be read soon, so the system need not keep them in memory. */
    default void evict(long bytes) {}

    long sizeBytes() throws IOException;
}
