package io.lograft.record.codec;

import com.google.errorprone.annotations.Immutable;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Optional;

/**
 * A compression codec for the records of a batch. A codec without levels has only level 0. Stateless and thread-safe.
 */
@Immutable
public interface Codec {

    /** Returns the lowest compression level. */
    default int levelMin() {
        return 0;
    }

    /** Returns the highest compression level. */
    default int levelMax() {
        return 0;
    }

    /** Returns the default compression level. */
    default int levelDefault() {
        return 0;
    }

    /**
     * Returns why this process cannot use the codec, or empty if it can. The first call loads its native library, if
     * any.
     */
    default Optional<String> whyUnusable() {
        return Optional.empty();
    }

    /** Writes the compressed form of {@code size} bytes from {@code position} to the end of the sink. */
    void compress(byte[] bytes, int position, int size, int level, ByteArrayOutputStream sink) throws IOException;

    /**
     * The decompressed form of {@code size} bytes from {@code position}, as a stream. Opening it and reading from it
     * throw IOException where the bytes are damaged, and {@link TooLargeException} where they ask for too much memory.
     */
    InputStream reader(byte[] bytes, int position, int size) throws IOException;
}
