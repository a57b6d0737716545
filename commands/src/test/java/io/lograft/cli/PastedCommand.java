package io.lograft.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Lets a real bash read printed commands, and returns the arguments that {@code lograft} would get. */
public final class PastedCommand {
    /** Without a PATH, a line that is quoted wrongly can start no program. */
    private static final String PREAMBLE = """
            PATH=
            lograft() { printf '%s\\0' "$#" "$@"; }
            """;

    private PastedCommand() {}

    /** Returns the arguments of each line. The shell runs in this directory. */
    public static List<List<String>> arguments(Path directory, List<String> lines)
            throws IOException, InterruptedException {
        Path script = Files.writeString(directory.resolve("pasted.sh"), PREAMBLE + String.join("\n", lines) + "\n");
        Process bash = new ProcessBuilder("bash", script.toString())
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .start();
        bash.getOutputStream().close();
        String printed = new String(bash.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(bash.waitFor()).as(printed).isZero();

        List<String> words = List.of(printed.split("\0", -1));
        List<List<String>> commands = new ArrayList<>();
        for (int at = 0; at < words.size() - 1; at += 1 + commands.getLast().size()) {
            commands.add(words.subList(at + 1, at + 1 + Integer.parseInt(words.get(at))));
        }
        assertThat(commands).hasSameSizeAs(lines);
        return commands;
    }
}
