package io.lograft.broker.app.logging;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class StdoutFileRotatorTest {
    @TempDir
    Path directory;

    @Test
    void theWriterContinuesInAnEmptyFileAndOnlyTheNewestCopiesStay() throws IOException {
        Path file = directory.resolve("broker.out");
        StdoutFileRotator rotation = new StdoutFileRotator(file, 6, new Object());
        try (OutputStream output = Files.newOutputStream(file, StandardOpenOption.CREATE, StandardOpenOption.APPEND)) {
            for (String line : List.of("line 1", "line 2", "line 3", "line 4", "line 5", "line 6", "end")) {
                output.write(line.getBytes(StandardCharsets.UTF_8));
                rotation.rotateIfLarge();
            }
        }

        assertThat(file).hasContent("end");
        assertThat(directory.resolve("broker.out.1")).hasContent("line 6");
        assertThat(directory.resolve("broker.out.4")).hasContent("line 3");
        assertThat(directory.toFile().list()).hasSize(1 + StdoutFileRotator.OLD_FILES);
    }

    @Test
    void aFileThatWasRemovedIsNotCreatedAgain() throws IOException {
        new StdoutFileRotator(directory.resolve("broker.out"), 0, new Object()).rotateIfLarge();
        assertThat(directory).isEmptyDirectory();
    }
}
