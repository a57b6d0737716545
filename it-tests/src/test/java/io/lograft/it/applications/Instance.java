package io.lograft.it.applications;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.it.fixtures.Shell;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** One process of an application, which can be started again. All its runs append to the same two files. */
final class Instance {
    private final ProcessBuilder builder;
    private final Path output;
    private final Path log;
    private Process process;
    private boolean isEndExpected;

    Instance(ProcessBuilder builder, Path output, Path log) throws IOException {
        this.builder = builder.redirectOutput(ProcessBuilder.Redirect.appendTo(output.toFile()))
                .redirectError(ProcessBuilder.Redirect.appendTo(log.toFile()));
        this.output = output;
        this.log = log;
        start();
    }

    void start() throws IOException {
        isEndExpected = false;
        process = builder.start();
    }

    boolean hasCrashed() {
        return !isEndExpected && !process.isAlive();
    }

    /** Waits until the process ends by itself, and returns its exit status. */
    int awaitEnd() throws InterruptedException {
        isEndExpected = true;
        assertThat(process.waitFor(Application.WAIT))
                .as("the process ends; it has logged: %s", log())
                .isTrue();
        return process.exitValue();
    }

    /** Sends SIGTERM, and waits for the end. */
    void stop() throws InterruptedException {
        process.toHandle().destroy();
        // The status of a process that SIGTERM ends is 143, also for a JVM that has run its hooks.
        assertThat(awaitEnd()).as("the exit status; it has logged: %s", log()).isIn(0, 143);
    }

    void kill() {
        isEndExpected = true;
        process.destroyForcibly().onExit().join();
    }

    void freeze() throws IOException, InterruptedException {
        signal("STOP");
    }

    void thaw() throws IOException, InterruptedException {
        signal("CONT");
    }

    private void signal(String name) throws IOException, InterruptedException {
        Shell.inRoot()
                .run(Duration.ofMinutes(1), "bash", "-c", "kill -" + name + " " + process.pid())
                .orFail();
    }

    /** Returns the ids of the printed lines that begin with this word, in their order. */
    List<Integer> printed(String word) {
        String text = read(output);
        return text.substring(0, text.lastIndexOf('\n') + 1)
                .lines()
                .filter(line -> line.startsWith(word + " "))
                .map(line -> Integer.valueOf(line.substring(word.length() + 1)))
                .toList();
    }

    /** Leaves out that a process has waited for its first metadata, which it does if a busy machine starts it slowly. */
    String log() {
        return read(log).replaceAll("(?m)^WARN no broker can be reached, .* gave no metadata within \\d+ ms\n", "");
    }

    private static String read(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
