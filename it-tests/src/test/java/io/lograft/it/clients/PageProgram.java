package io.lograft.it.clients;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.contentOf;

import io.lograft.it.fixtures.Eventually;
import io.lograft.it.fixtures.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A program as it stands on a page of the manual.
 *
 * @param shown the next block of output in the same section; empty if there is none
 */
record PageProgram(String source, String shown) {
    static final Duration WAIT = Duration.ofMinutes(3);

    private static final Pattern OUTPUT = Pattern.compile("(?ms)^```text\n(.*?)^```|^#+ [A-Z]");

    /** The page's first block in this language. */
    static PageProgram first(String page, String language) throws IOException {
        return after("", page, language);
    }

    /** The first block in this language below a heading. */
    static PageProgram after(String heading, String page, String language) throws IOException {
        String text = Files.readString(Shell.ROOT.resolve(page));
        assertThat(text).contains(heading);
        Matcher program =
                Pattern.compile("(?ms)^```" + language + "\n(.*?)^```").matcher(text);
        assertThat(program.find(text.indexOf(heading)))
                .as("%s has a program in %s", page, language)
                .isTrue();
        Matcher output = OUTPUT.matcher(text);
        boolean isShown = output.find(program.end()) && output.group(1) != null;
        return new PageProgram(program.group(1), isShown ? output.group(1) : "");
    }

    /** Saves the program. Only the broker's address differs from the page. */
    Path save(Path file, String bootstrap) throws IOException {
        return Files.writeString(file, source.replace("localhost:7400", bootstrap));
    }

    /** Runs a program that does not end by itself, until it has printed this and its work is done. Then it is interrupted. */
    static void runUntil(String expected, BooleanSupplier isDone, Path folder, String... command) throws Exception {
        Path out = folder.resolve("out");
        Path err = folder.resolve("err");
        // A process that is started in the background inherits that it ignores Ctrl-C.
        ProcessBuilder builder = new ProcessBuilder("env", "--default-signal=INT");
        builder.command().addAll(List.of(command));
        builder.environment().remove("LOGRAFT_SECURITY");
        Process process = builder.directory(folder.toFile())
                .redirectOutput(out.toFile())
                .redirectError(err.toFile())
                .start();
        try {
            Eventually.holds(
                    WAIT,
                    () -> "it prints " + expected + ", not " + content(out) + content(err),
                    () -> !process.isAlive() || (content(out).equals(expected) && isDone.getAsBoolean()));
            assertThat(process.isAlive()).as(() -> content(err)).isTrue();
            Shell.inRoot().run(WAIT, "bash", "-c", "kill -INT " + process.pid()).orFail();
            assertThat(process.waitFor(WAIT)).as("Ctrl-C ends it").isTrue();
            assertThat(content(out)).isEqualTo(expected);
        } finally {
            process.destroyForcibly().waitFor();
        }
    }

    private static String content(Path file) {
        return contentOf(file.toFile());
    }
}
