package io.lograft.broker.app.disk;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.DeflaterOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class DiskReserveTest {
    @Test
    void aFileSystemThatCompressesCannotShrinkIt(@TempDir Path directory) throws IOException {
        assertThat(new DiskReserve(directory).adjust()).isZero();

        Path reserve = directory.resolve(".reserve");
        ByteArrayOutputStream packed = new ByteArrayOutputStream();
        try (DeflaterOutputStream out = new DeflaterOutputStream(packed)) {
            Files.copy(reserve, out);
        }
        assertThat(Files.size(reserve)).isPositive().isLessThanOrEqualTo(packed.size());
    }
}
