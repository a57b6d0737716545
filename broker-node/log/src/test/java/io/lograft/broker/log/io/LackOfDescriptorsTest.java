package io.lograft.broker.log.io;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class LackOfDescriptorsTest {
    private final IOException lack = new FileSystemException("a", null, "Too many open files");

    @Test
    void itIsNoFailedDisk() {
        assertThat(DiskFault.of(lack)).isEqualTo(DiskFault.SHORTAGE);
        assertThat(DiskFault.of(new IOException("Too many open files in system")))
                .isEqualTo(DiskFault.SHORTAGE);
    }

    @Test
    void idleFilesAreClosedUntilAnotherOneOpens(@TempDir Path directory) throws IOException {
        NioFileStore store = NioFileStore.createAt(directory.toString());
        OpenFileCache files = store.openFiles();
        try (LogFile a = store.open("a", FileStore.OpenMode.REPLACE);
                LogFile b = store.open("b", FileStore.OpenMode.REPLACE)) {
            int open = files.openWithEviction(() -> {
                if (files.count() > 1) {
                    throw lack;
                }
                return files.count();
            });
            assertThat(open).isEqualTo(1);
            assertThatThrownBy(() -> files.openWithEviction(() -> {
                        throw lack;
                    }))
                    .isSameAs(lack);
            assertThat(a.sizeBytes() + b.sizeBytes()).isZero();
        }
    }
}
