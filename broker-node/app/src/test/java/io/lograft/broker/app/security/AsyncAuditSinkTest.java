package io.lograft.broker.app.security;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class AsyncAuditSinkTest {
    @Test
    void linesAreInTheFileOnceTheyAreReportedAsWritten(@TempDir Path directory) throws Exception {
        Path file = directory.resolve("audit.log");
        try (AsyncAuditSink output = new AsyncAuditSink(file)) {
            for (int line = 0; line < 1_000; line++) {
                output.write("line " + line);
            }
            output.whenWritten().join();

            assertThat(Files.readAllLines(file)).hasSize(1_000).endsWith("line 999");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"log", "disk%201", "100% (old) {a}"})
    void tenFilesAreKeptWhateverTheDirectoryIsCalled(String name, @TempDir Path root) throws Exception {
        Path directory = Files.createDirectory(root.resolve(name));
        try (AsyncAuditSink output = new AsyncAuditSink(directory.resolve("audit.jsonl"), 1)) {
            for (int line = 0; line < 30; line++) {
                output.write("line " + line);
            }
            output.whenWritten().join();
        }

        assertThat(directory.toFile().list()).hasSize(10);
        assertThat(Files.readAllLines(directory.resolve("audit.jsonl"))).containsExactly("line 29");
        assertThat(Files.readAllLines(directory.resolve("audit.jsonl.9"))).containsExactly("line 20");
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void linesOutlastAFullDisk(@TempDir Path directory) throws Exception {
        Path file = Files.createSymbolicLink(directory.resolve("audit.jsonl"), Path.of("/dev/full"));
        List<String> logged = new ArrayList<>();
        try (AuditLogFileWriter output = new AuditLogFileWriter(file, 1_000, logged::add)) {
            output.write("one");
            output.flush();
            output.write("two");
            Files.delete(file);
            output.flush();
            output.write("three");
        }

        assertThat(logged).containsExactly("one", "two");
        assertThat(Files.readAllLines(file)).containsExactly("one", "two", "three");
    }
}
