package io.lograft.broker.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MirrorFilesTest {
    @TempDir
    Path root;

    @Test
    void onlyFilesOfTheDirectoryCanBeNamed() throws IOException {
        Path directory = Files.createDirectory(root.resolve("mirrors"));
        Files.writeString(directory.resolve("old.properties"), "security.protocol=SSL\n");
        Path outside = Files.writeString(root.resolve("other.properties"), "a=b\n");
        MirrorFiles files = new MirrorFiles(Optional.of(directory.toString()));

        assertThat(files.read("old.properties")).containsExactly(Map.entry("security.protocol", "SSL"));
        assertThat(files.read("")).isEmpty();
        for (String name : List.of("../other.properties", outside.toString(), "..", "absent")) {
            assertThatThrownBy(() -> files.read(name)).hasMessageContaining("mirror.config.dir");
        }
        assertThatThrownBy(() -> new MirrorFiles(Optional.empty()).read("old.properties"))
                .hasMessageContaining("Set mirror.config.dir");
    }
}
