package io.lograft.broker.app.disk;

import io.lograft.broker.concurrent.Clock;
import io.lograft.broker.host.ConfiguredLogDirectory;
import io.lograft.broker.log.io.DiskOperationTimer;
import io.lograft.broker.log.io.FileStore;
import io.lograft.broker.log.io.NioFileStore;
import io.lograft.broker.log.io.OpenFileCache;
import io.lograft.broker.log.io.TimedFileStore;
import io.lograft.metadata.command.DirectoryId;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;

/** The production {@code ConfiguredLogDirectory}: a log directory on the local file system. */
public record FileSystemLogDirectory(Path path, OpenFileCache openFiles, DiskOperationTimer timer)
        implements ConfiguredLogDirectory {
    private static final Path BOOT_ID = Path.of("/proc/sys/kernel/random/boot_id");

    /** Creates a directory whose disk operations are timed by the system's clock. */
    public static FileSystemLogDirectory withOwnTimer(Path path, OpenFileCache openFiles) {
        return new FileSystemLogDirectory(path, openFiles, new DiskOperationTimer(Clock.SYSTEM::nowMs));
    }

    /** The directories share one limit of open files. */
    public static List<ConfiguredLogDirectory> of(List<Path> paths, OpenFileCache openFiles) {
        return paths.stream()
                .<ConfiguredLogDirectory>map(path -> FileSystemLogDirectory.withOwnTimer(path, openFiles))
                .toList();
    }

    @Override
    public FileStore open() throws IOException {
        return new TimedFileStore(new NioFileStore(path, openFiles), timer);
    }

    @Override
    public String bootId() throws IOException {
        try {
            return Files.readString(BOOT_ID, StandardCharsets.US_ASCII).strip();
        } catch (NoSuchFileException unknown) {
            return "";
        }
    }

    @Override
    public String mountId() throws IOException {
        return new MountIdReader(Path.of("/sys")).of(path);
    }

    @Override
    public DirectoryId newId() {
        return new DirectoryId(UUID.randomUUID());
    }

    @Override
    public void link(String file, String secondName) throws IOException {
        if (Files.isRegularFile(path.resolve(file)) && !Files.exists(path.resolve(secondName))) {
            Files.createLink(path.resolve(secondName), path.resolve(file));
        }
    }

    @Override
    public String toString() {
        return path.toString();
    }
}
