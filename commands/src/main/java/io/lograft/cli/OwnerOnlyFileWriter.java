package io.lograft.cli;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;

/** Writes a file that only its owner may read. An older file is replaced only when the new content is on disk. */
public final class OwnerOnlyFileWriter {
    private OwnerOnlyFileWriter() {}

    /** Fails early for a file that cannot be replaced, such as a device or a link. */
    public static void check(Path file) throws IOException {
        if (Files.exists(file) && !Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)) {
            throw new CliFailure("STORAGE_ERROR", file + " exists, and is not a regular file");
        }
        directoryOf(file);
    }

    /** Replaces the file atomically, through a temporary file that has mode 600 from its creation. */
    public static void write(Path file, byte[] content) throws IOException {
        Path partial = Files.createTempFile(directoryOf(file), file.getFileName() + ".", ".partial");
        try {
            Files.write(partial, content, StandardOpenOption.SYNC);
            Files.move(partial, file, StandardCopyOption.ATOMIC_MOVE);
        } finally {
            Files.deleteIfExists(partial);
        }
    }

    private static Path directoryOf(Path file) throws NoSuchFileException {
        Path directory = file.toAbsolutePath().getParent();
        if (!Files.isDirectory(directory)) {
            throw new NoSuchFileException(directory.toString());
        }
        return directory;
    }
}
