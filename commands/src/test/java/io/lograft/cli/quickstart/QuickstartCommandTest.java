package io.lograft.cli.quickstart;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lograft.cli.CliFailure;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class QuickstartCommandTest {
    private static final String TEXT = "größe 1\nzwei\n";

    @TempDir
    Path directory;

    @Test
    void anyTextIsTaken() throws IOException {
        List<String> right = lines(TEXT, StandardCharsets.UTF_8);
        assertThat(right).hasSize(2).element(1).isEqualTo("zwei");
        assertThat(lines("\ufeff" + TEXT, StandardCharsets.UTF_8)).isEqualTo(right);
        assertThat(lines(TEXT.replace("\n", "\r\n").strip(), StandardCharsets.UTF_8))
                .isEqualTo(right);
        assertThat(lines(TEXT, StandardCharsets.ISO_8859_1)).hasSize(2);
    }

    @Test
    void anEmptyOrBinaryFileIsRefused() {
        assertThatThrownBy(() -> lines("\ufeff", StandardCharsets.UTF_8))
                .isInstanceOf(CliFailure.class)
                .hasMessageEndingWith(" is empty");
        assertThatThrownBy(() -> lines(TEXT, StandardCharsets.UTF_16LE))
                .isInstanceOf(CliFailure.class)
                .hasMessageContaining(" is not text: it has bytes that are zero");
    }

    private List<String> lines(String text, Charset charset) throws IOException {
        return QuickstartCommand.lines(Files.write(directory.resolve("lines"), text.getBytes(charset)));
    }
}
