package io.lograft.bench.cases;

import io.lograft.bench.cluster.BenchEnvironment;
import io.lograft.bench.cluster.BenchProcessUsage;
import io.lograft.bench.load.BenchClientAdapter;
import io.lograft.bench.load.MaxThroughputLoad;
import io.lograft.bench.load.SdkLoadDriver;
import io.lograft.bench.run.BenchTrial;
import io.lograft.model.SchemaDefinition;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Pattern;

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
        BenchEnvironment workbench = trial.workbench();
        String lograft = workbench.source("bin/lograft");
        workbench.run(Map.of("LOGRAFT_BUILD", ""), lograft, "--build-all");
        String topic = trial.newTopic(ThroughputBenchmarks.PARTITIONS, Map.of());
        String subject = topic + "-value";
        ((SdkLoadDriver) trial.driver())
                .cluster()
                .admin()
                .schemas()
                .register(subject, SchemaDefinition.of("JSON", SCHEMA));
        double megabytes = fill(trial, topic) / 1e6;

        Path work = workbench.newDirectory("table");
        Path collections = work.resolve("gc.log");
        Path lake = work.resolve("lake");
        long beforeMicros = BenchProcessUsage.endedCommandsMicros();
        workbench.run(
                Map.of("LOGRAFT_JAVA_OPTS", "-Xlog:gc:file=" + collections),
                lograft,
                "--bootstrap",
                trial.lograft().grpcAddresses(),
                "table",
                "run",
                "--topic",
                topic,
                "--subject",
                subject,
                "--to",
                lake.toString(),
                "--until-end");
        double seconds = (BenchProcessUsage.endedCommandsMicros() - beforeMicros) / 1e6;
        trial.figure("values, MB", megabytes);
        trial.figure("the worker's CPU time, s", seconds);
        trial.figure("on one core, MB/s", megabytes / seconds);
        trial.figure(
                "most heap after a collection, MiB",
                HEAP_AFTER_COLLECTION
                        .matcher(Files.readString(collections))
                        .results()
                        .mapToInt(match -> Integer.parseInt(match.group(1)))
                        .max()
                        .orElse(0));
        trial.figure("the table with the files that were merged, MiB", BenchEnvironment.sizeMib(lake));
        BenchEnvironment.delete(work);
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

    private static byte[] order(Random random, long number) {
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
