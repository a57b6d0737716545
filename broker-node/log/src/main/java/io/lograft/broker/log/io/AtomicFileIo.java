package io.lograft.broker.log.io;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/** Reads small files completely, and replaces them atomically and durably. */
public final class AtomicFileIo {

    /** Greatest size that is read; more is taken for damage. */
    private static final long SIZE_BYTES_MAX = 256L << 20;

    private static final int COPY_BYTES = 1 << 20;

    private AtomicFileIo() {}

    /** Reads all bytes of a file; fails if it is missing. */
    public static byte[] read(FileStore store, String path) throws IOException {
        try (LogFile file = store.open(path, FileStore.OpenMode.READ)) {
            long size = file.sizeBytes();
            if (size > SIZE_BYTES_MAX) {
                throw new DiskFault.UnreadableException(
                        path, "it has " + size + " bytes, more than " + SIZE_BYTES_MAX, null);
            }
            ByteBuffer buffer = ByteBuffer.allocate((int) size);
            int count = file.read(buffer, 0);
            if (count < size) {
                throw new EOFException(path + " ended after " + count + " of " + size + " bytes");
            }
            return buffer.array();
        }
    }

    /** Reads a file whose content has a checksum. An unreadable one yields no bytes, so it counts as damaged like any other. */
    public static byte[] readOrEmpty(FileStore store, String path) throws IOException {
        try {
            return read(store, path);
        } catch (DiskFault.UnreadableException damaged) {
            if (DiskFault.of(damaged) == DiskFault.SHORTAGE) {
                throw damaged;
            }
            return new byte[0];
        }
    }

    /**
     * Replaces a file durably and in one step: whatever happens, it has its old content or all of the new one. Costs
     * two fsyncs. One thread at a time per path.
     */
    public static void replace(FileStore store, String path, byte[] content) throws IOException {
        String temporary = path + ".tmp";
        try (LogFile file = store.open(temporary, FileStore.OpenMode.REPLACE)) {
            file.write(0, ByteBuffer.wrap(content));
            file.force();
        }
        store.rename(temporary, path);
        store.syncDirectory(parent(path));
    }

    /** Copies a file of any size to another store, durably and in one step. */
    public static void copy(FileStore source, FileStore target, String path) throws IOException {
        String temporary = path + ".tmp";
        try (LogFile from = source.open(path, FileStore.OpenMode.READ);
                LogFile to = target.open(temporary, FileStore.OpenMode.REPLACE)) {
            ByteBuffer buffer = ByteBuffer.allocate(COPY_BYTES);
            for (long position = 0; from.read(buffer.clear(), position) > 0; position += buffer.limit()) {
                to.write(position, buffer.flip());
            }
            to.force();
        }
        target.rename(temporary, path);
        target.syncDirectory(parent(path));
    }

    /** Like {@link #replace}, for a file that only its owner may read. */
    public static void replacePrivate(FileStore store, String path, byte[] content) throws IOException {
        store.createPrivate(path + ".tmp");
        replace(store, path, content);
    }

    /** The directory that holds the path. */
    public static String parent(String path) {
        int slash = path.lastIndexOf('/');
        return slash < 0 ? "" : path.substring(0, slash);
    }

    /** The text of a file without surrounding white space; empty if there is no such file. */
    public static String readText(FileStore store, String path) throws IOException {
        return store.exists(path) ? new String(read(store, path), StandardCharsets.UTF_8).strip() : "";
    }

    /** Like {@link #replace}, with this text and a line break. */
    public static void replaceText(FileStore store, String path, String text) throws IOException {
        replace(store, path, (text + "\n").getBytes(StandardCharsets.UTF_8));
    }
}
