package io.lograft.table.lake;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The storage for the files of Iceberg tables, which are named by URLs. A write is atomic, and durable
 * when it returns. Thread-safe.
 */
public interface TableFileStore extends AutoCloseable {
    /** Reads a file, or returns empty if it does not exist. */
    Optional<byte[]> read(String url) throws IOException;

    /** Reads a part of a file, which is shorter if the file ends before. */
    Optional<byte[]> read(String url, long position, int sizeBytes) throws IOException;

    void write(String url, List<ByteBuffer> parts) throws IOException;

    /** Creates a file, or returns false if it exists. After an exception it may have been written. */
    boolean create(String url, byte[] content) throws IOException;

    /** The names in a folder that begin with the prefix. */
    void list(String folderUrl, String prefix, Consumer<String> names) throws IOException;

    /** Deletes a file, if it exists. */
    void delete(String url) throws IOException;

    /** Returns the store for one table of a catalog. It shares the connections of this one, and is not closed. */
    default TableFileStore withKeysOf(VendedKeys table) {
        return this;
    }

    @Override
    default void close() {}
}
