package io.lograft.it;

import io.lograft.cli.Main;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Types commands for a cluster. They run in the JVM of the test, which spares a start for each. */
public record Operator(ClusterProcesses brokers, String security) {
    public static final Duration WAIT = Duration.ofMinutes(2);

    /** Of an open cluster. */
    public Operator(ClusterProcesses brokers) {
        this(brokers, "");
    }

    /** Runs a line of words, with more arguments behind them. */
    public Shell.Result tries(String line, String... more) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        String[] arguments =
                Stream.concat(Stream.of(line.split(" ", -1)), Stream.of(more)).toArray(String[]::new);
        int status = Main.run(
                arguments,
                Map.of("LOGRAFT_BOOTSTRAP", brokers.bootstrap(), "LOGRAFT_SECURITY", security),
                out,
                new PrintStream(err, true, StandardCharsets.UTF_8));
        return new Shell.Result(status, out.toString(StandardCharsets.UTF_8), err.toString(StandardCharsets.UTF_8));
    }

    /** The output of a command that must succeed. */
    public String runs(String line, String... more) {
        return tries(line, more).orFail();
    }

    /** The same for a command that reads these lines from its standard input. */
    public String pipes(String lines, String line) {
        InputStream real = System.in;
        System.setIn(new ByteArrayInputStream(lines.getBytes(StandardCharsets.UTF_8)));
        try {
            return runs(line);
        } finally {
            System.setIn(real);
        }
    }

    /** Repeats a command until a regular expression is found in what it says. */
    public void sees(String line, String expression) {
        Eventually.holds(WAIT, () -> line + " says " + expression + ": " + tries(line), () -> {
            Shell.Result result = tries(line);
            return Pattern.compile(expression)
                    .matcher(result.out() + result.err())
                    .find();
        });
    }

    public void awaitsHealth() {
        sees("cluster health", "^healthy");
    }
}
