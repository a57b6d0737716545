package io.lograft.broker.app.disk;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** With a sysfs that the test builds. */
@EnabledOnOs(OS.LINUX)
final class MountIdReaderTest {
    @TempDir
    Path sys;

    @Test
    void theIdLastsAsLongAsTheEntryOfTheFileSystem() throws IOException {
        MountIdReader ids = new MountIdReader(sys);
        assertThat(ids.of(sys)).isEmpty();
        long device = (Long) Files.getAttribute(sys, "unix:dev");
        String numbers = device / 256 % 4_096 + ":" + (device % 256 + device / (1 << 20) * 256);
        Files.createSymbolicLink(
                Files.createDirectories(sys.resolve("dev/block")).resolve(numbers), Path.of("../../devices/sdb1"));
        Path entry = Files.createDirectories(sys.resolve("fs/xfs/sdb1"));
        String first = ids.of(sys);
        assertThat(ids.of(entry)).isNotEmpty().isEqualTo(first);

        Files.move(entry, sys.resolve("unmounted"));
        assertThat(ids.of(sys)).isEmpty();
        Files.createDirectory(entry);
        assertThat(ids.of(sys)).isNotEmpty().isNotEqualTo(first);
    }
}
