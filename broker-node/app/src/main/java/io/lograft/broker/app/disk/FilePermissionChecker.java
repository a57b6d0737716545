package io.lograft.broker.app.disk;

import java.io.IOException;
import java.nio.file.AccessMode;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;
import java.util.Set;

/**
 * Checks at startup that this process has permission to use the broker's top-level files and its metadata. Permissions
 * can be missing if the broker once ran as another OS user, and libraries would then fail late and without naming the
 * file. Partition files are not checked: there may be many, and one failed partition does not affect the others.
 */
public final class FilePermissionChecker {
    /** Files and directories directly in a log directory or in the metadata directory. */
    private static final List<String> NAMES = List.of(
            "meta.properties",
            "boot-id",
            ".lock",
            ".reserve",
            ".clean-shutdown",
            "broker.pid",
            "broker.out",
            "audit.jsonl",
            "raft",
            "store");

    /** Written in place; the others are replaced, for which their directory counts. */
    private static final Set<String> WRITTEN_IN_PLACE =
            Set.of(".lock", "broker.pid", "broker.out", "audit.jsonl", "LOCK");

    /** Throws a FileSystemException for a file that this process may not use in these ways. */
    public interface Access {
        void check(Path file, AccessMode... modes) throws IOException;
    }

    private final Access access;

    public FilePermissionChecker(Access access) {
        this.access = access;
    }

    /** Returns a checker for the permissions of this process. */
    static FilePermissionChecker ofThisProcess() {
        return new FilePermissionChecker(
                (file, modes) -> file.getFileSystem().provider().checkAccess(file, modes));
    }

    /** Throws the failure of the first file that may not be used; the directory exists. */
    public void check(Path directory) throws IOException {
        access.check(directory, AccessMode.READ, AccessMode.WRITE, AccessMode.EXECUTE);
        for (String name : NAMES) {
            Path file = directory.resolve(name);
            if (Files.exists(file)) {
                Files.walkFileTree(file, new Visitor());
            }
        }
    }

    /** A broker that runs there deletes files meanwhile; those do not matter. */
    private void require(Path file, AccessMode... modes) throws IOException {
        try {
            access.check(file, modes);
        } catch (NoSuchFileException deleted) {
            if (Files.exists(file)) {
                throw deleted;
            }
        }
    }

    private final class Visitor extends SimpleFileVisitor<Path> {
        @Override
        public FileVisitResult preVisitDirectory(Path directory, BasicFileAttributes attributes) throws IOException {
            require(directory, AccessMode.READ, AccessMode.WRITE, AccessMode.EXECUTE);
            return FileVisitResult.CONTINUE;
        }

        @Override
        public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) throws IOException {
            String name = file.getFileName().toString();
            boolean isWritten = WRITTEN_IN_PLACE.contains(name) || name.startsWith("log_inprogress");
            require(
                    file,
                    isWritten
                            ? new AccessMode[] {AccessMode.READ, AccessMode.WRITE}
                            : new AccessMode[] {AccessMode.READ});
            return FileVisitResult.CONTINUE;
        }

        @Override
        public FileVisitResult visitFileFailed(Path file, IOException failure) throws IOException {
            if (failure instanceof NoSuchFileException) {
                return FileVisitResult.CONTINUE;
            }
            throw failure;
        }
    }
}
