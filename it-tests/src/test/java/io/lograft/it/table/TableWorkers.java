package io.lograft.it.table;

import io.lograft.it.fixtures.Operator;
import io.lograft.it.fixtures.Shell;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** Workers as processes of {@code bin/lograft}, and pyiceberg as the reader of their tables. */
public final class TableWorkers implements AfterEachCallback {
    private final List<Process> processes = new ArrayList<>();
    private final List<Path> outputs = new ArrayList<>();

    /** Starts a worker, which is killed after the test. */
    public Process start(String bootstrap, String options) throws IOException {
        return start(bootstrap, options, Map.of());
    }

    /** Starts a worker with more environment variables. It is killed after the test. */
    public Process start(String bootstrap, String options, Map<String, String> variables) throws IOException {
        outputs.add(Files.createTempFile("worker", ".out"));
        ProcessBuilder builder = new ProcessBuilder(command(bootstrap, options))
                .redirectErrorStream(true)
                .redirectOutput(outputs.getLast().toFile());
        builder.environment().putAll(Shell.asBuilt().environment());
        builder.environment().put("XDG_CONFIG_HOME", outputs.getLast() + ".config");
        builder.environment().putAll(variables);
        processes.add(builder.start());
        return processes.getLast();
    }

    static Shell.Result untilEnd(String bootstrap, String options) throws Exception {
        return Shell.asBuilt().run(Operator.WAIT, command(bootstrap, options + " --until-end"));
    }

    private static String[] command(String bootstrap, String options) {
        return Stream.concat(
                        Stream.of(Shell.ROOT.resolve("bin/lograft").toString(), "-b", bootstrap, "table", "run"),
                        Stream.of(options.split(" ", -1)))
                .toArray(String[]::new);
    }

    /** The rows, as {@code read_table.py} prints them. */
    static List<String> rowsOf(String table, String... properties) throws Exception {
        Stream<String> reader =
                Stream.of("target/pyiceberg/bin/python", "it-tests/src/test/python/read_table.py", table);
        return Shell.inRoot()
                .with("AWS_EC2_METADATA_DISABLED", "true")
                .run(Operator.WAIT, Stream.concat(reader, Stream.of(properties)).toArray(String[]::new))
                .orFail()
                .lines()
                .toList();
    }

    /** These columns of a table in a directory, as {@code read_columns.py} prints them. */
    static List<String> columnsOf(Path table, String... columns) throws Exception {
        Stream<String> reader =
                Stream.of("target/pyiceberg/bin/python", "it-tests/src/test/python/read_columns.py", table.toString());
        return Shell.inRoot()
                .run(Operator.WAIT, Stream.concat(reader, Stream.of(columns)).toArray(String[]::new))
                .orFail()
                .lines()
                .toList();
    }

    /** What all workers have printed. */
    public String said() {
        StringBuilder text = new StringBuilder();
        try {
            for (Path output : outputs) {
                text.append("--\n").append(Files.readString(output));
            }
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
        return text.toString();
    }

    @Override
    public void afterEach(ExtensionContext context) throws IOException {
        processes.forEach(process -> process.destroyForcibly().onExit().join());
        if (context.getExecutionException().isPresent()) {
            System.out.println("The workers said:\n" + said());
        }
        for (Path output : outputs) {
            Files.delete(output);
        }
    }
}
