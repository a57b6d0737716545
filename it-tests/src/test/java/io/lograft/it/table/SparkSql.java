package io.lograft.it.table;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.lograft.it.fixtures.Shell;
import java.io.BufferedWriter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** Spark with Iceberg, in a process of its own. A test that uses it needs the tag "spark". */
final class SparkSql implements AfterEachCallback {
    /** The first statement includes Spark's start. */
    private static final int ANSWER_MINUTES_MAX = 5;

    private Process process;
    private Path log;

    /**
     * Starts Spark with the guide's settings, so that the table in {@code lake/T} is {@code lake.T}. It does not wait
     * for the start. Spark is killed after the test.
     *
     * @param home a directory for Spark's own files
     */
    void start(Path lake, Path home) throws IOException {
        Path jars = Shell.ROOT.resolve("target/spark");
        if (!Files.isDirectory(jars)) {
            throw new AssertionError(jars + " is missing; it is made by: mvn -f it-tests/spark package");
        }
        log = Files.createDirectories(home).resolve("spark.log");
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx768m",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-XX:-UsePerfData",
                "--enable-native-access=ALL-UNNAMED",
                "--sun-misc-unsafe-memory-access=allow",
                "-Djava.io.tmpdir=" + home,
                "-Duser.timezone=UTC",
                "-Dspark.master=local[1]",
                "-Dspark.ui.enabled=false",
                "-Dspark.driver.host=127.0.0.1",
                "-Dspark.sql.shuffle.partitions=1",
                // Compiling a query takes longer than running it on a few rows.
                "-Dspark.sql.codegen.wholeStage=false",
                "-Dspark.sql.extensions=org.apache.iceberg.spark.extensions.IcebergSparkSessionExtensions",
                "-Dspark.sql.catalog.lake=org.apache.iceberg.spark.SparkCatalog",
                "-Dspark.sql.catalog.lake.type=hadoop",
                "-Dspark.sql.catalog.lake.warehouse=" + lake,
                // Each statement sees the worker's newest commit.
                "-Dspark.sql.catalog.lake.cache-enabled=false"));
        Stream.of("java.nio", "sun.nio.ch", "java.lang.invoke", "java.util", "sun.util.calendar")
                .forEach(name -> command.add("--add-opens=java.base/" + name + "=ALL-UNNAMED"));
        command.addAll(List.of(
                "-cp",
                jars + "/*",
                Shell.ROOT.resolve("it-tests/spark/SparkSqlLines.java").toString()));
        ProcessBuilder builder =
                new ProcessBuilder(command).directory(home.toFile()).redirectError(log.toFile());
        builder.environment().put("SPARK_LOCAL_IP", "127.0.0.1");
        builder.environment().put("SPARK_LOCAL_HOSTNAME", "localhost");
        process = builder.start();
    }

    /** Runs a statement, and returns its rows, with "|" between the columns. Throws AssertionError if it fails. */
    List<String> run(String statement) throws Exception {
        BufferedWriter in = process.outputWriter(UTF_8);
        in.write(Base64.getEncoder().encodeToString(statement.getBytes(UTF_8)) + "\n");
        in.flush();
        FutureTask<String> reading = new FutureTask<>(process.inputReader(UTF_8)::readLine);
        Thread.ofPlatform().daemon().start(reading);
        String answer = reading.get(ANSWER_MINUTES_MAX, TimeUnit.MINUTES);
        if (answer == null) {
            throw new AssertionError("Spark has ended:\n" + log());
        }
        List<String> rows = Stream.of(answer.split(" ", -1))
                .skip(1)
                .map(word -> new String(Base64.getDecoder().decode(word), UTF_8))
                .toList();
        if (!answer.startsWith("rows")) {
            throw new AssertionError(statement + " has failed: " + rows);
        }
        return rows;
    }

    /** Spark's warnings and errors so far. */
    String log() throws IOException {
        return Files.readString(log);
    }

    @Override
    public void afterEach(ExtensionContext context) {
        if (process != null) {
            process.destroyForcibly().onExit().join();
        }
    }
}
