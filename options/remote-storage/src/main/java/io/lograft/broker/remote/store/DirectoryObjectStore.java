package io.lograft.broker.remote.store;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An object store in a local or shared directory, with one file per object. A file is written under a temporary name
 * and then renamed. A temporary file that a crash leaves behind appears in listings, so that it is cleaned up like the
 * object of a failed upload.
 */
public final class DirectoryObjectStore implements ObjectStore {
    /** Follows the key in the name of a file that is being written. */
    public static final String UNFINISHED_SUFFIX = ".part";

    private static final Logger LOG = LoggerFactory.getLogger(DirectoryObjectStore.class);

    /** The file in a log directory in which 0.8.0 and earlier have named the store where they saw backups. */
    private static final String SEEN_STORE_FILE = ".remote-storage";

    private static final int IO_BYTES_MAX = 256 << 10;

    /** Backups hold the hashes of passwords. The group has access, as brokers may run as different users. */
    private static final String FILE_MODE = "rw-rw----";

    private final Path root;
    private final DirectoryKeyLister lister;

    /** The directory must exist when it is used. It is not created, as it may be a disk that is not mounted. */
    public DirectoryObjectStore(Path root) {
        this.root = root.toAbsolutePath().normalize();
        this.lister = new DirectoryKeyLister(this.root, DirectoryKeyLister.WINDOW_NAMES);
    }

    /** Returns true if an earlier version has recorded in this log directory that the store has backups. */
    public boolean isNamedIn(Path logDirectory) {
        Path file = logDirectory.resolve(SEEN_STORE_FILE);
        try {
            return Files.exists(file) && Files.readString(file).equals(root.toString());
        } catch (IOException unusable) {
            // A broker runs with a broken directory among several.
            LOG.warn("{} cannot be read: {}", file, unusable.toString());
            return false;
        }
    }

    @Override
    public void put(String key, List<ByteBuffer> parts) throws ObjectStoreException {
        requireRoot();
        Path file = path(key);
        Path unfinished = path(key + UNFINISHED_SUFFIX);
        try {
            boolean hasDirectory = Files.isDirectory(file.getParent());
            Files.createDirectories(file.getParent());
            write(unfinished, parts);
            Files.move(unfinished, file, StandardCopyOption.ATOMIC_MOVE);
            Path directory = file;
            do {
                directory = directory.getParent();
                try (FileChannel channel = FileChannel.open(directory, StandardOpenOption.READ)) {
                    channel.force(true);
                }
            } while (!hasDirectory && !directory.equals(root));
        } catch (IOException failed) {
            // On a full disk the remains would keep the next attempt from succeeding.
            try {
                Files.deleteIfExists(unfinished);
            } catch (IOException stays) {
                failed.addSuppressed(stays);
            }
            throw unavailable("write " + key, failed);
        }
    }

    private static void write(Path file, List<ByteBuffer> parts) throws IOException {
        try (FileChannel channel = FileChannel.open(
                file,
                Set.of(StandardOpenOption.CREATE, StandardOpenOption.WRITE, StandardOpenOption.TRUNCATE_EXISTING),
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(FILE_MODE)))) {
            for (ByteBuffer part : parts) {
                for (int at = part.position(); at < part.limit(); ) {
                    at += channel.write(piece(part, at));
                }
            }
            channel.force(true);
        }
    }

    /** The JDK copies through a direct buffer of the same size, which the thread then keeps. */
    private static ByteBuffer piece(ByteBuffer bytes, int position) {
        return bytes.slice(position, Math.min(IO_BYTES_MAX, bytes.limit() - position));
    }

    @Override
    public byte[] get(String key) throws ObjectStoreException {
        return get(key, 0, Integer.MAX_VALUE);
    }

    @Override
    public byte[] get(String key, long position, int sizeBytes) throws ObjectStoreException {
        try (FileChannel channel = FileChannel.open(path(key), StandardOpenOption.READ)) {
            ByteBuffer bytes = ByteBuffer.allocate(Math.clamp(channel.size() - position, 0, sizeBytes));
            for (int at = 0; at < bytes.limit(); ) {
                int count = channel.read(piece(bytes, at), position + at);
                if (count < 0) {
                    return Arrays.copyOf(bytes.array(), at);
                }
                at += count;
            }
            return bytes.array();
        } catch (NoSuchFileException missing) {
            requireRoot();
            throw ObjectStoreException.missing(key);
        } catch (IOException failed) {
            throw unavailable("read " + key, failed);
        }
    }

    @Override
    public List<Listed> list(String prefix, String afterKey) throws ObjectStoreException {
        requireRoot();
        requireWithinRoot(prefix);
        try {
            return lister.list(prefix, afterKey);
        } catch (IOException failed) {
            throw unavailable("list " + prefix, failed);
        }
    }

    @Override
    public void delete(List<String> keys) throws ObjectStoreException {
        requireRoot();
        for (String key : keys) {
            try {
                Files.deleteIfExists(path(key));
                Path directory = path(key).getParent();
                while (directory.startsWith(root) && !directory.equals(root) && deleteIfEmpty(directory)) {
                    directory = directory.getParent();
                }
            } catch (IOException failed) {
                throw unavailable("delete " + key, failed);
            }
        }
    }

    private static boolean deleteIfEmpty(Path directory) throws IOException {
        try {
            return Files.deleteIfExists(directory);
        } catch (DirectoryNotEmptyException inUse) {
            return false;
        }
    }

    private Path path(String key) throws ObjectStoreException {
        requireWithinRoot(key);
        return root.resolve(key).normalize();
    }

    /** Keys come from manifests, which may be damaged or forged. */
    private void requireWithinRoot(String key) throws ObjectStoreException {
        if (key.indexOf(0) >= 0 || !root.resolve(key).normalize().startsWith(root)) {
            throw ObjectStoreException.damaged(key, "its key leads out of " + root);
        }
    }

    private void requireRoot() throws ObjectStoreException {
        if (!Files.isDirectory(root)) {
            throw new ObjectStoreException(
                    ObjectStoreException.Kind.UNAVAILABLE,
                    "the directory " + root + " of remote.storage.url does not exist");
        }
    }

    private ObjectStoreException unavailable(String what, IOException cause) {
        return new ObjectStoreException(
                ObjectStoreException.Kind.UNAVAILABLE, "cannot " + what + " in " + root + ": " + cause, cause);
    }
}
