package io.lograft.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class CommandReferenceTest {
    private static final Path PAGE = Path.of("../docs/reference/commands.md");

    @Test
    void thePageHasEveryCommandAndOption() throws IOException {
        String page = CommandReference.page();
        assertThat(page.lines().filter(line -> line.endsWith("|  |")))
                .as("arguments without a description")
                .isEmpty();
        if (Boolean.getBoolean("lograft.rewrite")) {
            Files.writeString(PAGE, page);
        }
        assertThat(Files.readString(PAGE).lines())
                .as("%s is out of date; rewrite it with -Dlograft.rewrite=true", PAGE)
                .containsExactlyElementsOf(page.lines().toList());
    }
}
