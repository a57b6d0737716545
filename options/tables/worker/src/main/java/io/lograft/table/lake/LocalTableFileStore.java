package io.lograft.table.lake;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;

/**
 * Stores the files of Iceberg tables in a file system, which must support hard links. File locations are URLs as
 * Iceberg writes them, without percent-encoding.
 */
public final class LocalTableFileStore implements TableFileStore {
    @Override
    public Optional<byte[]> read(String url) throws IOException {
        try {
            return Optional.of(Files.readAllBytes(pathOf(url)));
        } catch (NoSuchFileException missing) {
            return Optional.empty();
        }
    }

    @Override
    public Optional<byte[]> read(String url, long position, int sizeBytes) throws IOException {
        try (FileChannel in = FileChannel.open(pathOf(url), StandardOpenOption.READ)) {
            byte[] bytes = new byte[sizeBytes];
            int count = Channels.newInputStream(in.position(position)).readNBytes(bytes, 0, sizeBytes);
            return Optional.of(count == sizeBytes ? bytes : Arrays.copyOf(bytes, count));
        } catch (NoSuchFileException missing) {
            return Optional.empty();
        }
    }

    @Override
    public void write(String url, List<ByteBuffer> parts) throws IOException {
        Path file = pathOf(url);
        Path tempFile = tempFileOf(file);
        try {
            fill(tempFile, parts);
            Files.deleteIfExists(checksumOf(file));
            Files.move(tempFile, file, StandardCopyOption.ATOMIC_MOVE);
        } finally {
            Files.deleteIfExists(tempFile);
        }
        sync(file.getParent());
    }

    /** Unlike a rename, a link fails if its name is taken. */
    @Override
    public boolean create(String url, byte[] content) throws IOException {
        Path file = pathOf(url);
        Path tempFile = tempFileOf(file);
        try {
            fill(tempFile, List.of(ByteBuffer.wrap(content)));
            Files.createLink(file, tempFile);
        } catch (FileAlreadyExistsException taken) {
            return false;
        } finally {
            Files.deleteIfExists(tempFile);
        }
        sync(file.getParent());
        return true;
    }

    /**
     * Returns a temporary path that starts with the file's name, so that maintenance also finds those that a crash has
     * left.
     */
    private static Path tempFileOf(Path file) throws IOException {
        createFolder(file.getParent());
        return file.resolveSibling(file.getFileName() + "." + UUID.randomUUID() + ".part");
    }

    private static void createFolder(Path folder) throws IOException {
        if (!Files.isDirectory(folder)) {
            createFolder(folder.getParent());
            Files.createDirectories(folder);
            sync(folder.getParent());
        }
    }

    private static void fill(Path file, List<ByteBuffer> parts) throws IOException {
        try (FileChannel out = FileChannel.open(file, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
            for (ByteBuffer part : parts) {
                for (ByteBuffer rest = part.duplicate(); rest.hasRemaining(); ) {
                    out.write(rest);
                }
            }
            out.force(true);
        }
    }

    private static void sync(Path folder) throws IOException {
        try (FileChannel entries = FileChannel.open(folder, StandardOpenOption.READ)) {
            entries.force(true);
        }
    }

    @Override
    public void list(String folderUrl, String prefix, Consumer<String> names) throws IOException {
        if (Files.notExists(pathOf(folderUrl))) {
            return;
        }
        try (DirectoryStream<Path> entries = Files.newDirectoryStream(pathOf(folderUrl), prefix + "*")) {
            entries.forEach(entry -> names.accept(entry.getFileName().toString()));
        } catch (DirectoryIteratorException failed) {
            throw failed.getCause();
        }
    }

    @Override
    public void delete(String url) throws IOException {
        Files.deleteIfExists(pathOf(url));
        Files.deleteIfExists(checksumOf(pathOf(url)));
    }

    /** Hadoop stores a checksum beside each local file that it writes, and refuses the file if that is out of date. */
    private static Path checksumOf(Path file) {
        return file.resolveSibling("." + file.getFileName() + ".crc");
    }

    private static Path pathOf(String url) throws IOException {
        String path = url.replaceFirst("^file:(//)?", "");
        if (!path.startsWith("/")) {
            throw new IOException("the table has the file " + url + ", but --to names a directory");
        }
        return Path.of(path);
    }
}
