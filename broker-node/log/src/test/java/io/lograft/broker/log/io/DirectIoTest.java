package io.lograft.broker.log.io;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class DirectIoTest {
    @TempDir
    Path root;

    @Test
    void aDirectFileBeginsEmptyAndKeepsItsPagesWhileItsDescriptorIsClosed() throws IOException {
        Files.writeString(root.resolve("journal"), "old");
        NioFileStore store = new NioFileStore(root, new OpenFileCache(1));
        try (LogFile file = store.open("journal", FileStore.OpenMode.REPLACE_DIRECT)) {
            assertThat(file.sizeBytes()).isZero();
            for (int page = 0; page < 2; page++) {
                file.write(
                        (long) page * DirectIo.PAGE_BYTES,
                        DirectIo.allocate(DirectIo.PAGE_BYTES).putInt(0, 7 + page));
                store.open("other", FileStore.OpenMode.REPLACE).close();
            }
            file.force();
        }

        ByteBuffer expected =
                ByteBuffer.allocate(2 * DirectIo.PAGE_BYTES).putInt(0, 7).putInt(DirectIo.PAGE_BYTES, 8);
        assertThat(root.resolve("journal")).hasBinaryContent(expected.array());
    }

    /** The JDK's file system for zip files refuses the option. */
    @Test
    void aFileSystemWithoutDirectWritesGetsOrdinaryOnes() throws IOException {
        try (FileSystem zip = FileSystems.newFileSystem(root.resolve("disk.zip"), Map.of("create", "true"))) {
            try (LogFile file = new NioFileStore(zip.getPath("/")).open("journal", FileStore.OpenMode.REPLACE_DIRECT)) {
                file.write(0, ByteBuffer.wrap(new byte[] {1, 2, 3}));
                file.force();
            }

            assertThat(Files.readAllBytes(zip.getPath("/journal"))).containsExactly(1, 2, 3);
        }
    }
}
