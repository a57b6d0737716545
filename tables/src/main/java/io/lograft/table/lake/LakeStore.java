package io.lograft.table.lake;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Whole files at their URLs. A write is durable when it returns, and readers never see a part of one. Thread-safe. */
public interface LakeStore extends AutoCloseable {
    /** Empty if there is no such file. */
    Optional<byte[]> read(String url) throws IOException;

    void write(String url, List<ByteBuffer> parts) throws IOException;

    /** Returns false if the file exists. After a failure it may have been written. */
    boolean create(String url, byte[] content) throws IOException;

    /** The names in a folder that begin with the prefix. */
    void list(String folderUrl, String prefix, Consumer<String> names) throws IOException;

    /** A missing file is no failure. */
    void delete(String url) throws IOException;

    @Override
    default void close() {}
}
