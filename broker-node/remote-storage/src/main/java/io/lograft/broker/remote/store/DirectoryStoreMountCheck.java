package io.lograft.broker.remote.store;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects that the directory of a {@link DirectoryObjectStore} is a mount point whose disk is not mounted. Files
 * written there would be hidden once the disk is back. The check looks for content that must exist, so the store needs
 * no marker file. The disk counts as missing in two cases:
 *
 * <ul>
 *   <li>The cluster metadata references manifests (lists of uploaded objects), but none of their directories exists.
 *   <li>No records have been uploaded yet, and the store is empty although this broker has seen the cluster's backups
 *       there. Cleanup cannot explain that, because it always keeps some backups. A file in the broker's log
 *       directories records that backups were seen.
 * </ul>
 *
 * <p>Thread-safe.
 */
public final class DirectoryStoreMountCheck {
    /** The file in a log directory that names the store which this broker has seen in use. */
    private static final String MARKER_FILE = ".remote-storage";

    /** For a tool that has no metadata. It checks nothing. */
    public static final DirectoryStoreMountCheck NONE =
            new DirectoryStoreMountCheck(Stream::empty, () -> "", List.of());

    private static final Logger LOG = LoggerFactory.getLogger(DirectoryStoreMountCheck.class);

    /** Limits the work of each request while the disk is away. */
    private static final int PROBES_MAX = 100;

    private final Supplier<Stream<String>> manifestKeys;
    private final Supplier<String> backupPrefix;
    private final List<Path> logDirectories;
    private volatile boolean isUseRecorded;

    /** {@code manifestKeys}: those that the newest metadata name, without any that are being deleted. */
    public DirectoryStoreMountCheck(
            Supplier<Stream<String>> manifestKeys, Supplier<String> backupPrefix, List<Path> logDirectories) {
        this.backupPrefix = backupPrefix;
        this.manifestKeys = manifestKeys;
        this.logDirectories = List.copyOf(logDirectories);
    }

    void require(Path root) throws ObjectStoreException {
        if (logDirectories.isEmpty()) {
            return;
        }
        List<Path> expected = manifestKeys
                .get()
                .limit(PROBES_MAX)
                .map(key -> root.resolve(key).getParent())
                .toList();
        if (!expected.isEmpty() && expected.stream().noneMatch(Files::isDirectory)) {
            throw notMounted(root, "lacks the uploaded records", "create the directory " + expected.getFirst());
        }
        if (!expected.isEmpty() || Files.isDirectory(Path.of(root.toString(), backupPrefix.get()))) {
            recordUse(root);
        } else if (isEmpty(root)
                && (isUseRecorded || logDirectories.stream().anyMatch(directory -> names(directory, root)))) {
            throw notMounted(root, "is empty, although it was in use", "create any file in it");
        }
    }

    private static ObjectStoreException notMounted(Path root, String finding, String advice) {
        return new ObjectStoreException(
                ObjectStoreException.Kind.UNAVAILABLE,
                "the directory " + root + " of remote.storage.url " + finding
                        + "; mount its disk. If its files are lost for good, " + advice);
    }

    private static boolean isEmpty(Path root) throws ObjectStoreException {
        try (Stream<Path> entries = Files.list(root)) {
            return entries.findAny().isEmpty();
        } catch (IOException failed) {
            throw new ObjectStoreException(
                    ObjectStoreException.Kind.UNAVAILABLE, "cannot list " + root + ": " + failed, failed);
        }
    }

    private void recordUse(Path root) {
        if (isUseRecorded) {
            return;
        }
        isUseRecorded = true;
        for (Path directory : logDirectories) {
            try {
                if (!names(directory, root)) {
                    Files.writeString(directory.resolve(MARKER_FILE), root.toString());
                }
            } catch (IOException unusable) {
                // A broker runs with a broken directory among several.
                LOG.warn("{} cannot be written: {}", directory.resolve(MARKER_FILE), unusable.toString());
            }
        }
    }

    private static boolean names(Path logDirectory, Path root) {
        Path markerFile = logDirectory.resolve(MARKER_FILE);
        try {
            return Files.exists(markerFile) && Files.readString(markerFile).equals(root.toString());
        } catch (IOException unusable) {
            LOG.warn("{} cannot be read: {}", markerFile, unusable.toString());
            return false;
        }
    }
}
