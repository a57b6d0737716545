package io.lograft.broker.log.io;

import java.io.Closeable;
import java.io.IOException;
import java.security.SecureRandom;
import java.util.List;
import java.util.Optional;

/**
 * The interface through which log storage accesses one directory tree on one disk. Paths are relative to the tree's
 * root, with {@code /} between names; the empty path is the root itself.
 *
 * <p>A write is sure to survive a power failure only after {@link LogFile#force}. The creation, renaming or deletion of
 * a file is sure to survive only after {@link #syncDirectory}. A rename replaces the target atomically.
 *
 * <p>All methods may be called from any thread. A full disk is reported as {@link DiskFullException}, and any other
 * failure as another {@link IOException}.
 */
public interface FileStore {

    /** How {@link #open} treats a file that is there or is missing. */
    enum OpenMode {
        /** To read; fails if the file is missing. */
        READ,
        /** To read and write; fails if the file is missing. */
        WRITE,
        /** To read and write; makes the file if it is missing, else cuts it to nothing. */
        REPLACE,
        /**
         * Like {@link #REPLACE}, but bypasses the page cache if the file system allows that. Each read and write must
         * be of whole pages, with a buffer from {@link DirectIo#allocate}. Writes still need an fsync.
         */
        REPLACE_DIRECT
    }

    LogFile open(String path, OpenMode mode) throws IOException;

    /**
     * Creates an empty file that only its owner can read, in place of any that is there. It keeps these permissions when
     * it is opened with {@link OpenMode#REPLACE}. A store without permissions creates an ordinary file.
     */
    default void createPrivate(String path) throws IOException {
        open(path, OpenMode.REPLACE).close();
    }

    /** Returns true if a file or directory exists at the path. Throws if that cannot be determined. */
    boolean exists(String path) throws IOException;

    boolean isDirectory(String path) throws IOException;

    /** Size of a file, in bytes; fails if it is missing. */
    long sizeBytes(String path) throws IOException;

    /**
     * When a file was written to last, in milliseconds since 1970 by the clock of the machine; fails if it is missing.
     */
    long lastModifiedMs(String path) throws IOException;

    /**
     * Returns a key for the file at this path. Equal keys mean that the file was not replaced, although it may have
     * been modified. A store without such keys returns a new one each time.
     */
    default Object identity(String path) throws IOException {
        return new Object();
    }

    /**
     * Returns an unpredictable number for naming a new file. A simulated store returns the same sequence in each run.
     */
    default long randomLong() {
        return new SecureRandom().nextLong();
    }

    /** Names (not paths) in a directory, sorted. */
    List<String> list(String directory) throws IOException;

    /** Makes a directory; its parent must exist. Does nothing where it exists. */
    void createDirectory(String path) throws IOException;

    /** Renames a file or directory; replaces a file of the new name. */
    void rename(String from, String to) throws IOException;

    /** Creates a hard link. Returns false if this store cannot, so that the caller has to copy the file. */
    boolean link(String path, String secondPath) throws IOException;

    /** Deletes a file or an empty directory; false if there was none. An open file stays readable until closed. */
    boolean delete(String path) throws IOException;

    /** Makes names in the directory durable. */
    void syncDirectory(String directory) throws IOException;

    /** Bytes that may still be written, about. */
    long usableBytes() throws IOException;

    /** Size of the disk, used or not. */
    long totalBytes() throws IOException;

    /** The part of the disk that is neither used nor usable, such as what the file system keeps for root. */
    default long reservedBytes() throws IOException {
        return 0;
    }

    /**
     * Takes the lock of that name for this process and this store object. Empty if another holds it. Released by
     * closing, or by the death of the process.
     */
    Optional<Closeable> lock(String path) throws IOException;
}
