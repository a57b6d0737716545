package io.lograft.it.commands;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.cli.Main;
import io.lograft.it.fixtures.Eventually;
import io.lograft.it.fixtures.Shell;
import io.lograft.testing.FreePorts;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Types the commands of the manual's {@code sh} blocks in an empty directory. The only difference from a real reader is that
 * the local cluster has free ports instead of the default ports.
 */
final class ManualReader {
    private static final Duration PATIENCE = Duration.ofMinutes(4);
    /** A block of commands, and the block of output that follows it directly, if there is one. */
    private static final Pattern BLOCK = Pattern.compile("(?ms)^ *```sh\n(.*?)^ *```\n(?:\\s*```text\n(.*?)^ *```)?");
    /** A command that needs no shell, no input and no file. It runs in the test's JVM, which saves a start. */
    private static final Pattern PLAIN = Pattern.compile(
            "bin/lograft (?!.*( --file | save ))((topic|consume|group|partition|cluster|broker|metadata) [\\w .,:=-]+)");

    private static final Pattern EXPORT = Pattern.compile("export (\\w+)=\\S+");
    private static final Pattern ERROR = Pattern.compile("(?m)^error: [A-Z_]+:");

    /** One line of a block, with the output that the page shows for the block. */
    record Step(String page, String line, String shown) {}

    private final int port = FreePorts.forBrokers(3);
    private Shell shell;

    ManualReader(Path directory) throws IOException {
        Files.createSymbolicLink(directory.resolve("bin"), Shell.ROOT.resolve("bin"));
        shell = Shell.asBuilt()
                .in(directory)
                .with("LOGRAFT_SECURITY", "")
                .with(
                        "LOGRAFT_BOOTSTRAP",
                        "localhost:%d,localhost:%d,localhost:%d".formatted(port, port + 10, port + 20));
    }

    static List<Step> steps(String page) throws IOException {
        List<Step> steps = new ArrayList<>();
        Matcher block = BLOCK.matcher(Files.readString(Shell.ROOT.resolve(page)));
        while (block.find()) {
            String shown = block.group(2) == null ? "" : block.group(2);
            block.group(1).lines().forEach(line -> steps.add(new Step(page, line.strip(), shown)));
        }
        return steps;
    }

    /** Fails if the command fails, unless the page shows that error. */
    void follow(Step step) throws IOException, InterruptedException {
        Shell.Result result = type(step.line());
        System.out.println("$ " + step.line() + "\n" + result.out() + result.err());
        Matcher error = ERROR.matcher(result.err());
        if (!error.find() || !step.shown().contains(error.group())) {
            assertThat(result.status())
                    .as("%s: %s%n%s%s", step.page(), step.line(), result.out(), result.err())
                    .isZero();
        }
    }

    Shell.Result type(String line) throws IOException, InterruptedException {
        Matcher plain = PLAIN.matcher(line);
        if (plain.matches()) {
            return inThisJvm(plain.group(2));
        }
        Matcher export = EXPORT.matcher(line);
        if (export.matches()) {
            Shell.Result value = inBash(line + "; printenv " + export.group(1));
            shell = shell.with(export.group(1), value.orFail().strip());
            return value;
        }
        return inBash(line.replaceAll("lograft (local start|quickstart)", "$0 --port " + port)
                .replace("localhost:7402", "localhost:" + (port + 2)));
    }

    /** A person takes longer to turn the page than a restarted broker takes to catch up. */
    void awaitHealth() {
        Eventually.holds(
                PATIENCE,
                () -> "the cluster is healthy: " + inThisJvm("cluster health"),
                () -> inThisJvm("cluster health").status() == 0);
    }

    private Shell.Result inBash(String line) throws IOException, InterruptedException {
        return shell.run(PATIENCE, "bash", "-eo", "pipefail", "-c", line);
    }

    private Shell.Result inThisJvm(String words) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        int status = Main.run(
                words.split(" +", -1), shell.environment(), out, new PrintStream(err, true, StandardCharsets.UTF_8));
        return new Shell.Result(status, out.toString(StandardCharsets.UTF_8), err.toString(StandardCharsets.UTF_8));
    }
}
