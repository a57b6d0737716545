package io.lograft.cli.queue;

import io.lograft.broker.text.RecordText;
import io.lograft.cli.ProcessLocale;
import io.lograft.client.ConsumerRecord;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * Runs the user's program once for each record of {@code queue work}, with the value on its standard input.
 * Thread-safe.
 */
final class PerRecordProcessRunner {
    private static final String PREFIX = "LOGRAFT_RECORD_";

    /** Linux refuses to start a program with a variable of 128 KiB. */
    private static final int KEY_BYTES_MAX = 32 << 10;

    private static final long PAUSE_MICROS_MIN = 100;
    private static final long PAUSE_MICROS_MAX = 50_000;
    private static final int TAIL_CHARS = 1_000;

    /**
     * How a run ended.
     *
     * @param lastLine of its standard error, which usually names the cause of a failure
     */
    record Exit(int status, String lastLine) {
        /** Returns true if the process was ended by a signal that stops a service: SIGHUP, SIGINT or SIGTERM. */
        boolean isByStopSignal() {
            return status == 129 || status == 130 || status == 143;
        }

        String reason() {
            return "exit status " + status + (lastLine.isEmpty() ? "" : ": " + lastLine);
        }
    }

    private final List<String> command;
    private final PrintStream out;
    private final PrintStream err;
    private final Set<Process> running = ConcurrentHashMap.newKeySet();

    PerRecordProcessRunner(List<String> command, PrintStream out, PrintStream err) {
        this.command = command;
        this.out = out;
        this.err = err;
    }

    /** Returns the environment variables that describe a record to the program. */
    static Map<String, String> variables(ConsumerRecord record, int attempt) {
        Map<String, String> variables = keyVariables(record.key());
        variables.put(PREFIX + "TOPIC", record.topic());
        variables.put(PREFIX + "PARTITION", Integer.toString(record.partition()));
        variables.put(PREFIX + "OFFSET", Long.toString(record.offset()));
        variables.put(PREFIX + "ATTEMPT", Integer.toString(attempt));
        return variables;
    }

    static Map<String, String> keyVariables(byte[] key) {
        Map<String, String> variables = new HashMap<>();
        if (key != null && key.length <= KEY_BYTES_MAX) {
            variables.put(PREFIX + "KEY_BASE64", Base64.getEncoder().encodeToString(key));
            RecordText.of(ByteBuffer.wrap(key))
                    .filter(text -> text.indexOf(0) < 0)
                    .ifPresent(text -> variables.put(PREFIX + "KEY", text));
        }
        return variables;
    }

    /** Waits for the program's end. Throws IOException if it cannot be started. A null value is an empty input. */
    Exit run(byte[] value, Map<String, String> variables) throws IOException, InterruptedException {
        ProcessBuilder builder = ProcessLocale.usersProgram(command);
        // A worker that another worker's program has started must not pass on that record's key.
        builder.environment().keySet().removeIf(name -> name.startsWith(PREFIX));
        builder.environment().putAll(variables);
        Process process = builder.start();
        running.add(process);
        try {
            Thread.ofPlatform().daemon().start(() -> feed(process, value));
            String errors = copyUntilExit(process);
            return new Exit(process.waitFor(), errors.strip().lines().reduce("", (earlier, later) -> later));
        } finally {
            running.remove(process);
            // Process.destroyForcibly would also close stdin, which blocks while a child process leaves it unread.
            process.toHandle().destroyForcibly();
        }
    }

    /** Writes the value to the program's stdin. Returns false if the program closed it early, which is no failure. */
    private static boolean feed(Process process, byte[] value) {
        try (OutputStream input = process.getOutputStream()) {
            input.write(value == null ? new byte[0] : value);
            return true;
        } catch (IOException closedByProgram) {
            return false;
        }
    }

    /**
     * Returns the end of the standard error. It never blocks in a read, because what the program leaves in the background
     * keeps the pipes open.
     */
    private String copyUntilExit(Process process) throws InterruptedException {
        String tail = "";
        try (InputStream output = process.getInputStream();
                InputStream errors = process.getErrorStream()) {
            long pauseMicros = 0;
            for (boolean hasExited = false; !hasExited; ) {
                // What the program wrote before its exit is available after it.
                hasExited = process.waitFor(pauseMicros, TimeUnit.MICROSECONDS);
                byte[] written = copyAvailable(output, out);
                byte[] errorOutput = copyAvailable(errors, err);
                tail += new String(errorOutput, StandardCharsets.UTF_8);
                tail = tail.substring(Math.max(0, tail.length() - TAIL_CHARS));
                pauseMicros = written.length + errorOutput.length > 0
                        ? 0
                        : Math.clamp(2 * pauseMicros, PAUSE_MICROS_MIN, PAUSE_MICROS_MAX);
            }
            return tail;
        } catch (IOException killed) {
            return "its output ended early: " + killed.getMessage();
        }
    }

    private static byte[] copyAvailable(InputStream from, PrintStream to) throws IOException {
        byte[] bytes = from.readNBytes(from.available());
        if (bytes.length > 0) {
            to.write(bytes, 0, bytes.length);
            to.flush();
        }
        return bytes;
    }

    /** Ends the programs that still run, with their children. */
    void kill() {
        running.forEach(process -> {
            List<ProcessHandle> children = process.descendants().toList();
            process.toHandle().destroyForcibly();
            children.forEach(ProcessHandle::destroyForcibly);
        });
    }
}
