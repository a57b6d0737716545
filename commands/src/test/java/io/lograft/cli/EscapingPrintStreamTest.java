package io.lograft.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.report.Json;
import io.lograft.broker.text.JsonTrees;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.junit.jupiter.api.Test;

class EscapingPrintStreamTest {
    private static final String NAME = "a\033]0;title\007\nb\r" + (char) 0x9b + (char) 0x202e + "é";

    private final ByteArrayOutputStream printed = new ByteArrayOutputStream();
    private final CommandOutputStream out = CommandOutputStream.to(printed);

    @Test
    void aLineStaysOneLineWithoutControlCharacters() {
        out.println("protocol " + NAME);
        out.println((Object) "a\tb");

        assertThat(text()).isEqualTo("protocol a\\x1b]0;title\\x07\\nb\\x0d\\u009b\\u202eé\na\\tb\n");
    }

    @Test
    void textThatIsLaidOutKeepsOnlyItsLineBreaksAndTabs() {
        out.print("a\t\033\n");
        out.printf("%s%c%n", "\007", '\b');

        assertThat(text()).isEqualTo("a\t\\x1b\n\\x07\\x08\n");
    }

    @Test
    void jsonKeepsItsMeaning() {
        out.println(Json.write(NAME));

        assertThat(text().strip()).matches("[ -~é]*");
        assertThat(JsonTrees.text(JsonTrees.parse(text()))).isEqualTo(NAME);
    }

    @Test
    void theBytesOfRecordsPassUnchanged() {
        out.writeBytes(NAME.getBytes(StandardCharsets.UTF_8));

        assertThat(text()).isEqualTo(NAME);
    }

    @Test
    void errorsAreEscapedToo() {
        ByteArrayOutputStream errors = new ByteArrayOutputStream();

        CoreCommandLine.run(
                new String[] {"topic", "\033[2J"},
                Map.of(),
                printed,
                new PrintStream(errors, true, StandardCharsets.UTF_8));

        assertThat(errors.toString(StandardCharsets.UTF_8)).contains("\\x1b[2J").doesNotContain("\033[2J");
    }

    private String text() {
        return printed.toString(StandardCharsets.UTF_8);
    }
}
