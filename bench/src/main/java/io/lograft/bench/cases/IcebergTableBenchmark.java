package io.lograft.bench.cases;

import io.lograft.bench.cluster.BenchEnvironment;
import io.lograft.bench.cluster.BenchProcessUsage;
import io.lograft.bench.load.BenchClientAdapter;
import io.lograft.bench.load.MaxThroughputLoad;
import io.lograft.bench.run.BenchTrial;
import io.lograft.model.SchemaDefinition;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The benchmark case in which {@code lograft table run}, with its default heap size, writes a topic's existing records
 * to an Iceberg table.
 */
final class IcebergTableBenchmark {
    private static final Pattern HEAP_AFTER_COLLECTION = Pattern.compile("->(\\d+)M");
    private static final String SCHEMA = """
            {"type": "object", "properties": {"id": {"type": "string"}, "customer": {"type": "integer"},
              "price": {"type": "number"}, "note": {"type": "string"}}}""";

    private IcebergTableBenchmark() {}

    static void backfill(BenchTrial trial) throws Exception {
        String topic = topicOfOrders(trial);
        double megabytes = fill(trial, topic) / 1e6;

        Path work = trial.workbench().newDirectory("table");
        long beforeMicros = BenchProcessUsage.endedCommandsMicros();
        writeTable(trial, topic, work);
        double seconds = (BenchProcessUsage.endedCommandsMicros() - beforeMicros) / 1e6;
        trial.figure("values, MB", megabytes);
        trial.figure("the worker's CPU time, s", seconds);
        trial.figure("on one core, MB/s", megabytes / seconds);
        trial.figure("most heap after a collection, MiB", heapMibIn(work));
        trial.figure("the table with the files that were merged, MiB", BenchEnvironment.sizeMib(work.resolve("lake")));
        BenchEnvironment.delete(work);
    }

    /** Builds the worker, and returns a new topic that has the schema of {@link #order}. */
    static String topicOfOrders(BenchTrial trial) throws Exception {
        BenchEnvironment workbench = trial.workbench();
        workbench.run(Map.of("LOGRAFT_BUILD", ""), workbench.source("bin/lograft"), "--build-all");
        String topic = trial.newTopic(ThroughputBenchmarks.PARTITIONS, Map.of());
        trial.sdk().cluster().admin().schemas().register(topic + "-value", SchemaDefinition.of("JSON", SCHEMA));
        return topic;
    }

    /** Runs the worker up to the topic's end. The table and the log of its collections go to the directory. */
    static void writeTable(BenchTrial trial, String topic, Path work, String... options) throws Exception {
        Stream<String> command = Stream.of(
                trial.workbench().source("bin/lograft"),
                "--bootstrap",
                trial.lograft().grpcAddresses(),
                "table",
                "run",
                "--topic",
                topic,
                "--subject",
                topic + "-value",
                "--to",
                work.resolve("lake").toString(),
                "--until-end");
        trial.workbench()
                .run(
                        Map.of("LOGRAFT_JAVA_OPTS", "-Xlog:gc:file=" + work.resolve("gc-%p.log")),
                        Stream.concat(command, Stream.of(options)).toArray(String[]::new));
    }

    /** Returns the most heap that any worker has had in use after a collection. */
    static int heapMibIn(Path work) throws IOException {
        int most = 0;
        try (DirectoryStream<Path> logs = Files.newDirectoryStream(work, "gc-*.log")) {
            for (Path log : logs) {
                most = HEAP_AFTER_COLLECTION
                        .matcher(Files.readString(log))
                        .results()
                        .mapToInt(match -> Integer.parseInt(match.group(1)))
                        .reduce(most, Math::max);
            }
        }
        return most;
    }

    /** Returns the bytes of the values. No two are equal, because Parquet would store a repeated one only once. */
    private static long fill(BenchTrial trial, String topic) throws Exception {
        Random random = new Random(1);
        AtomicLong bytes = new AtomicLong();
        MaxThroughputLoad.write(
                trial.closeAtEnd(trial.driver().writer(topic, BenchClientAdapter.Batching.LARGE)),
                number -> {
                    byte[] value = order(random, number);
                    bytes.addAndGet(value.length);
                    return value;
                },
                trial.options().scaled(trial.options().number("RECORDS", 5_000_000)),
                Duration.ofDays(1));
        return bytes.get();
    }

    static byte[] order(Random random, long number) {
        int customer = random.nextInt(1_000_000);
        return String.format(
                        Locale.ROOT,
                        """
            {"id":"%07x-%07x-%07x-%07x","customer":%d,"price":%.2f,"note":"customer %d has ordered two coffees \
            and a piece of cake, to be brought to table %d of the branch number %d"}""",
                        random.nextInt(1 << 28),
                        random.nextInt(1 << 28),
                        random.nextInt(1 << 28),
                        number,
                        customer,
                        random.nextDouble(100),
                        customer,
                        number % 97,
                        number % 1009)
                .getBytes(StandardCharsets.UTF_8);
    }
}
