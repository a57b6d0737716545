package io.lograft.broker.log.io;

import java.io.IOException;
import java.nio.ByteBuffer;

/** A {@link LogFile} that refuses every change. */
public interface ReadOnlyLogFile extends LogFile {

    @Override
    default void write(long position, ByteBuffer... sources) throws IOException {
        throw new IOException(path() + " is open to read only");
    }

    @Override
    default void truncate(long sizeBytes) throws IOException {
        throw new IOException(path() + " is open to read only");
    }

    @Override
    default void force() throws IOException {
        throw new IOException(path() + " is open to read only");
    }
}
