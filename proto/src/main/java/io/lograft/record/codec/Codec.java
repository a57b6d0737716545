package io.lograft.record.codec;

import com.google.errorprone.annotations.Immutable;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Optional;

/** One way to compress the records of a batch. A codec without levels has level 0 only. Stateless, for any thread. */
@Immutable
public interface Codec {

    /** The least level, the fastest. */
    default int levelMin() {
        return 0;
    }

    /** The greatest level, the densest. */
    default int levelMax() {
        return 0;
    }

    /** The level where none is asked for. */
    default int levelDefault() {
        return 0;
    }

    /** Why this process cannot use the codec; empty where it can. The first call loads its native library, if any. */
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
