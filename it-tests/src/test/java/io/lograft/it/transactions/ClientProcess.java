package io.lograft.it.transactions;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;

/** The worker's end of a {@link CommandedClient}. It is for one thread, but any thread may close it. */
final class ClientProcess implements AutoCloseable {

    /** The line that answers a command. */
    record Answer(String line) {
        boolean isOk() {
            return line.startsWith("ok");
        }

        boolean isRefused() {
            return line.startsWith("refused");
        }

        List<String> result() {
            List<String> words = List.of(line.split(" "));
            return words.subList(1, words.size());
        }
    }

    private final Process process;
    private final Path errorOutput;

    ClientProcess(List<String> command, Path errorOutput) {
        this.errorOutput = errorOutput;
        try {
            process = new ProcessBuilder(command)
                    .redirectError(ProcessBuilder.Redirect.appendTo(errorOutput.toFile()))
                    .start();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    Answer call(String command) {
        tell(command);
        try {
            String line = process.inputReader().readLine();
            if (line == null) {
                throw new AssertionError("the client ended during " + command + "; see " + errorOutput);
            }
            return new Answer(line);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Sends a command without waiting for its answer. */
    void tell(String command) {
        try {
            process.outputWriter().write(command + "\n");
            process.outputWriter().flush();
        } catch (IOException e) {
            throw new UncheckedIOException("the client has ended; see " + errorOutput, e);
        }
    }

    /** Kills the process, and returns once it is gone. */
    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
