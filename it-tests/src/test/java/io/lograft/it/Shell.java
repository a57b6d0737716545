package io.lograft.it;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Runs programs as a person at a shell does. Immutable. */
public record Shell(Path directory, Map<String, String> environment) {
    /** The project's root directory. */
    public static final Path ROOT = checkoutAround(Path.of("").toAbsolutePath());

    /** What a program did. */
    public record Result(int status, String out, String err) {
        /** Standard output of a program that must have succeeded. */
        public String orFail() {
            if (status != 0) {
                throw new AssertionError("exit status " + status + "\n" + out + err);
            }
            return out;
        }

        /** The same, followed by its standard error. */
        public String bothOrFail() {
            return orFail() + err;
        }
    }

    /** Programs run in the project's root. */
    public static Shell inRoot() {
        return new Shell(ROOT, Map.of());
    }

    /** The same, where {@code bin/lograft} neither builds nor makes caches in the background. */
    public static Shell asBuilt() {
        return inRoot().with("LOGRAFT_JAVA_OPTS", String.join(" ", ClusterProcesses.COMPILER_OPTIONS))
                .with("LOGRAFT_BUILD", "never")
                .with("LOGRAFT_AOT", StartCaches.ARE_MADE ? "on" : "off");
    }

    /** Runs a command of the product as it was built, for at most a minute. */
    static Result lograft(String bootstrap, String input, String... arguments)
            throws IOException, InterruptedException {
        List<String> command =
                new ArrayList<>(List.of(ROOT.resolve("bin/lograft").toString(), "--bootstrap", bootstrap));
        command.addAll(List.of(arguments));
        return asBuilt().run(input, Duration.ofSeconds(60), command.toArray(String[]::new));
    }

    public Shell in(Path other) {
        return new Shell(other, environment);
    }

    /** Adds a variable; an empty value removes it. */
    public Shell with(String name, String value) {
        Map<String, String> more = new HashMap<>(environment);
        more.put(name, value);
        return new Shell(directory, Map.copyOf(more));
    }

    public Result run(Duration timeout, String... command) throws IOException, InterruptedException {
        return run("", timeout, command);
    }

    /** Runs a program with this standard input; kills it, and fails, when the time is over. */
    public Result run(String input, Duration timeout, String... command) throws IOException, InterruptedException {
        Path in = Files.createTempFile("in", null);
        Path out = Files.createTempFile("out", null);
        Path err = Files.createTempFile("err", null);
        try {
            Files.writeString(in, input);
            ProcessBuilder builder = new ProcessBuilder(command)
                    .directory(directory.toFile())
                    .redirectInput(in.toFile())
                    .redirectOutput(out.toFile())
                    .redirectError(err.toFile());
            if (String.join(" ", command).contains("bin/lograft") || environment.containsKey("LOGRAFT_BUILD")) {
                // The profiles of the person who runs the tests name real clusters. Other programs, such as pip, keep
                // their settings.
                builder.environment().put("XDG_CONFIG_HOME", in + ".config");
            }
            environment.forEach((name, value) -> {
                if (value.isEmpty()) {
                    builder.environment().remove(name);
                } else {
                    builder.environment().put(name, value);
                }
            });
            Process process = builder.start();
            boolean hasEnded = process.waitFor(timeout.toMillis(), TimeUnit.MILLISECONDS);
            if (!hasEnded) {
                process.descendants().forEach(ProcessHandle::destroyForcibly);
                process.destroyForcibly().waitFor();
                throw new AssertionError(List.of(command) + " still runs after " + timeout + "\n"
                        + Files.readString(out) + Files.readString(err));
            }
            return new Result(process.exitValue(), Files.readString(out), Files.readString(err));
        } finally {
            Files.deleteIfExists(in);
            Files.deleteIfExists(out);
            Files.deleteIfExists(err);
        }
    }

    /** Tests run in the folder of their module, and modules lie at different depths. */
    private static Path checkoutAround(Path folder) {
        return Files.exists(folder.resolve("bin/lograft")) ? folder : checkoutAround(folder.getParent());
    }
}
