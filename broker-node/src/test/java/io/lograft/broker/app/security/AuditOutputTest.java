package io.lograft.broker.app.security;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AuditOutputTest {
    @Test
    void linesAreInTheFileOnceTheyAreReportedAsWritten(@TempDir Path directory) throws Exception {
        Path file = directory.resolve("audit.log");
        try (AuditOutput output = new AuditOutput(file)) {
            for (int line = 0; line < 1_000; line++) {
                output.write("line " + line);
            }
            output.whenWritten().join();

            assertThat(Files.readAllLines(file)).hasSize(1_000).endsWith("line 999");
        }
    }
}
