package io.lograft.it.kafka;

import io.lograft.it.hosts.Commands;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** An application that a test freezes, kills and starts again. All its runs print to one file. For one thread. */
public final class KilledProgram implements AutoCloseable {
    private static final int TAIL_SIZE = 6_000;

    private final ProcessBuilder builder;
    private final Path output;
    private Process process;

    /** Starts a JVM. Its output replaces the file's content. A killed JVM leaves its temporary files in {@code scratch}. */
    public KilledProgram(Path output, Path scratch, String[] command, String... arguments) throws IOException {
        Files.createDirectories(output.getParent());
        this.output = Files.write(output, List.of());
        this.builder = new ProcessBuilder(
                        Stream.concat(Stream.of(command), Stream.of(arguments)).toList())
                .redirectErrorStream(true)
                .redirectInput(new File("/dev/null"))
                .redirectOutput(ProcessBuilder.Redirect.appendTo(output.toFile()));
        builder.environment().put("JDK_JAVA_OPTIONS", "\"-Djava.io.tmpdir=" + scratch + "\"");
        this.process = builder.start();
    }

    void freeze() {
        Commands.run("kill", "-STOP", Long.toString(process.pid()));
    }

    void thaw() {
        Commands.run("kill", "-CONT", Long.toString(process.pid()));
    }

    void killAndRestart() throws IOException {
        close();
        process = builder.start();
    }

    void assertAlive() {
        if (!process.isAlive()) {
            throw new AssertionError("the application exited with " + process.exitValue() + "; it said\n" + tail());
        }
    }

    public String tail() {
        try {
            String all = Files.readString(output);
            return all.substring(Math.max(0, all.length() - TAIL_SIZE));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
