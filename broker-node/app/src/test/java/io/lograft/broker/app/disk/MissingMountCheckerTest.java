package io.lograft.broker.app.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lograft.broker.app.config.ConfigException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MissingMountCheckerTest {
    private final Path root;
    private final Path logs;
    private final Path metadata;
    private final List<Path> both;
    private final MissingMountChecker mounts;

    MissingMountCheckerTest(@TempDir Path directory) throws IOException {
        root = directory.toRealPath();
        logs = root.resolve("disk 1/logs");
        metadata = Files.createDirectory(root.resolve("metadata"));
        both = List.of(logs, metadata);
        mounts = new MissingMountChecker(root.resolve("mounts"), root.resolve("fstab"));
        list(mounts.mounted());
    }

    @Test
    void anEmptyDirectoryNeedsTheDiskThatFstabNames() throws Exception {
        mounts.check(both);
        list(mounts.configured(), "disk\\0401/", "unrelated");
        assertThatThrownBy(() -> mounts.check(both))
                .hasMessageContainingAll("no disk is mounted at " + logs.getParent(), "fstab");

        Path link = Files.createSymbolicLink(root.resolve("link"), Files.createDirectory(logs.getParent()));
        assertThatThrownBy(() -> mounts.check(List.of(link.resolve("logs")))).isInstanceOf(ConfigException.class);

        list(mounts.mounted(), "disk\\0401");
        mounts.check(both);
    }

    @Test
    void aDiskOfTheLastStartIsMissedUnlessItsDataWereMoved() throws Exception {
        list(mounts.mounted(), "disk\\0401");
        mounts.recordMounts(both);
        list(mounts.mounted());
        assertThatThrownBy(() -> mounts.check(both))
                .hasMessageContaining(metadata.resolve("other-disks").toString());

        Files.createFile(Files.createDirectories(logs).resolve("meta.properties"));
        mounts.check(both);
        mounts.recordMounts(both);
        assertThat(metadata.resolve("other-disks")).isEmptyFile();
    }

    @Test
    void aSingleDiskGetsNoNoteAndADamagedNoteStopsNoStart() throws Exception {
        mounts.recordMounts(both);
        assertThat(metadata).isEmptyDirectory();
        Files.write(metadata.resolve("other-disks"), new byte[] {'/', 0, -1});
        mounts.check(both);
    }

    private void list(Path table, String... points) throws IOException {
        Files.writeString(
                table,
                "/dev/a / ext4\n\n#/dev/b " + metadata + " xfs\n"
                        + Stream.of(points)
                                .map(point -> "/dev/c\t" + root + "/" + point + " xfs rw\n")
                                .collect(Collectors.joining()));
    }
}
