package io.lograft.it.shipped;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.it.fixtures.Shell;
import io.lograft.it.fixtures.StartCaches;
import io.lograft.it.hosts.Hosts;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * A machine on which all default ports are free: a network namespace without a route to the outside, and a directory that looks
 * like a built clone. Its commands inherit none of the tests' variables or JVM options. Closing it kills all its processes.
 */
public final class IsolatedHost implements AutoCloseable {
    static final Duration COMMAND_MAX = Duration.ofMinutes(5);

    private final Path directory;
    private final Hosts hosts;
    private final Map<String, String> variables = new LinkedHashMap<>();

    public IsolatedHost(Path directory) throws IOException {
        this.directory = directory;
        for (String folder : List.of("bin", "config", "docker", "docs")) {
            Files.createSymbolicLink(directory.resolve(folder), Shell.ROOT.resolve(folder));
        }
        variables.put("PATH", System.getenv("PATH"));
        variables.put("HOME", System.getProperty("user.home"));
        variables.put("JAVA_HOME", System.getProperty("java.home"));
        // The profiles of the person who runs the tests name real clusters.
        variables.put("XDG_CONFIG_HOME", directory.resolve(".config").toString());
        // The links lead to the clone, whose data directory a test must leave alone.
        variables.put("LOGRAFT_HOME", directory.toString());
        variables.put("LOGRAFT_BUILD", "never");
        if (!StartCaches.ARE_MADE) {
            variables.put("LOGRAFT_AOT", "off");
        }
        hosts = Hosts.create(1);
    }

    Path directory() {
        return directory;
    }

    /** Sets a variable for all later commands. */
    void export(String name, String value) {
        variables.put(name, value);
    }

    /** Runs lines of bash, which must all succeed, and returns their standard output. */
    public String run(String script) throws IOException, InterruptedException {
        Shell.Result result = attempt(script);
        assertThat(result.status())
                .as("%s%n%s%s", script, result.out(), result.err())
                .isZero();
        return result.out();
    }

    /** Runs lines of bash up to the first that fails. */
    Shell.Result attempt(String script) throws IOException, InterruptedException {
        return Shell.inRoot().in(directory).run(COMMAND_MAX, command(script));
    }

    /** Starts one command, with both of its outputs in a file. */
    Process start(String line, Path output) throws IOException {
        return new ProcessBuilder(command("exec " + line))
                .directory(directory.toFile())
                .redirectInput(new File("/dev/null"))
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
    }

    /** The command for a JVM with the tests' class path, to which the caller adds a main class or a source file. */
    public static String java() {
        return "\"$JAVA_HOME/bin/java\" -XX:TieredStopAtLevel=1 -XX:+UseSerialGC --enable-native-access=ALL-UNNAMED -cp '"
                + System.getProperty("java.class.path") + "' ";
    }

    private String[] command(String script) {
        // "ip netns exec" would mount a new /sys, without the control groups that Docker and the JVM read.
        List<String> words = new ArrayList<>(List.of("nsenter", "--net=/run/netns/" + hosts.namespace(1)));
        // A process that is started in the background inherits that it ignores Ctrl-C.
        words.addAll(List.of("env", "--ignore-environment", "--default-signal=INT"));
        variables.forEach((name, value) -> words.add(name + "=" + value));
        words.addAll(List.of("bash", "-eo", "pipefail", "-c", script));
        return words.toArray(String[]::new);
    }

    @Override
    public void close() {
        hosts.close();
    }
}
