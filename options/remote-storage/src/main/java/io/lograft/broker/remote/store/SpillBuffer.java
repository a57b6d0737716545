package io.lograft.broker.remote.store;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;

/**
 * Collects the bytes of an object whose size has no limit. Beyond {@link #HEAP_BYTES_MAX}, they go to a temporary file.
 * That is unlinked when it is opened, so a crash leaves nothing. Its methods block. For one thread at a time.
 */
public final class SpillBuffer implements AutoCloseable {
    static final int HEAP_BYTES_MAX = 1 << 20;

    /** The JDK copies through a direct buffer of the same size, which the thread then keeps. */
    private static final int WRITE_BYTES_MAX = 64 << 10;

    /** Returns the directories for the file, in the order in which they are tried. It may block. */
    @FunctionalInterface
    public interface Directories {
        List<Path> get() throws IOException;
    }

    private final Directories directories;

    private byte[] heap = new byte[0];
    private int sizeBytes;

    /** Null while the bytes are in the heap. */
    private FileChannel file;

    /** Null until the file is mapped. */
    private Arena mapping;

    private ByteBuffer mapped;

    /** The file goes to the first directory that takes it. */
    public SpillBuffer(Directories directories) {
        this.directories = directories;
    }

    public boolean hasFile() {
        return file != null;
    }

    /** Writes the file to its disk. After a write that has failed unnoticed, a read would return other bytes. */
    public void force() throws IOException {
        if (file != null) {
            file.force(false);
        }
    }

    public void append(byte[] bytes) throws IOException {
        if (bytes.length > Integer.MAX_VALUE - sizeBytes) {
            throw new IOException("an object cannot have more than 2 GiB");
        }
        int endPosition = sizeBytes + bytes.length;
        if (file == null && endPosition > HEAP_BYTES_MAX) {
            spill();
        } else if (file == null && endPosition > heap.length) {
            heap = Arrays.copyOf(heap, Math.min(2 * endPosition, HEAP_BYTES_MAX));
        }
        overwrite(sizeBytes, bytes);
        sizeBytes = endPosition;
    }

    private void spill() throws IOException {
        IOException failure = new IOException("there is no directory for a temporary file");
        for (Path directory : directories.get()) {
            try {
                file = FileChannel.open(
                        directory.resolve("." + UUID.randomUUID() + ".tmp"),
                        StandardOpenOption.CREATE_NEW,
                        StandardOpenOption.READ,
                        StandardOpenOption.WRITE,
                        StandardOpenOption.DELETE_ON_CLOSE);
                overwrite(0, Arrays.copyOf(heap, sizeBytes));
                heap = new byte[0];
                return;
            } catch (IOException refused) {
                failure = refused;
                close();
            }
        }
        throw failure;
    }

    /** Replaces bytes that were appended. A buffer from {@link #content} shows the change. */
    public void overwrite(int position, byte[] bytes) throws IOException {
        if (file == null) {
            System.arraycopy(bytes, 0, heap, position, bytes.length);
            return;
        }
        for (int done = 0; done < bytes.length; ) {
            int count = Math.min(bytes.length - done, WRITE_BYTES_MAX);
            done += file.write(ByteBuffer.wrap(bytes, done, count), (long) position + done);
        }
    }

    /**
     * Returns a view of all bytes, which takes no heap for those in the file. It is valid until {@link #close}. If the disk
     * fails, its {@code get} methods throw {@link InternalError}. Do not pass it to a checksum or to native code, where
     * that failure crashes the JVM.
     */
    @SuppressWarnings("MustBeClosedChecker") // The arena is a field, which close() closes.
    public ByteBuffer content() throws IOException {
        if (file == null) {
            return ByteBuffer.wrap(heap, 0, sizeBytes).asReadOnlyBuffer();
        }
        if (mapped == null || mapped.capacity() != sizeBytes) {
            mapping = mapping == null ? Arena.ofShared() : mapping;
            mapped = file.map(FileChannel.MapMode.READ_ONLY, 0, sizeBytes, mapping)
                    .asByteBuffer();
        }
        return mapped.duplicate();
    }

    @Override
    public void close() throws IOException {
        try (FileChannel _ = file;
                Arena _ = mapping) {
            file = null;
            mapping = null;
            mapped = null;
        }
    }
}
