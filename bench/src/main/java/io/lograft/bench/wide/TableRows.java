package io.lograft.bench.wide;

import static io.lograft.bench.wide.RowFixtures.PARTITIONS;
import static io.lograft.bench.wide.WideRow.SECONDS;
import static io.lograft.bench.wide.WideRow.own;

import io.lograft.bench.cluster.BenchEnvironment;
import io.lograft.bench.run.BenchTrial;
import io.lograft.client.Lograft;
import io.lograft.client.Producer;
import io.lograft.client.ProducerRecord;
import io.lograft.model.SchemaDefinition;
import java.io.Closeable;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * The rows in which {@code lograft table run --until-end}, with its default heap size, writes to an Iceberg table in a
 * local directory. Each figure is that of a whole run, so it includes the start of a cold JVM.
 */
final class TableRows {
    private static final String SCHEMA = """
            {"type": "object", "properties": {"id": {"type": "string"}, "customer": {"type": "integer"},
              "price": {"type": "number"}, "note": {"type": "string"}}}""";

    private static final int ROWS = 1_000_000;

    private final BenchTrial trial;
    private final String topic;
    private final Path lake;
    private final Lograft cluster;
    private final Random random = new Random(1);

    private TableRows(BenchTrial trial) throws Exception {
        this.trial = trial;
        trial.workbench()
                .run(
                        Map.of("LOGRAFT_BUILD", System.getenv().getOrDefault("BENCH_BUILD", "")),
                        trial.lograft().launcher(),
                        "--build-all");
        topic = trial.newTopic(PARTITIONS, Map.of());
        lake = trial.workbench().newDirectory("table");
        trial.<Closeable>closeAtEnd(() -> BenchEnvironment.delete(lake));
        cluster = RowClients.sdk(trial);
        cluster.admin().schemas().register(topic + "-value", SchemaDefinition.of("JSON", SCHEMA));
    }

    static List<WideRow> all() {
        return List.of(
                own("a million records into a new table", SECONDS, trial -> new TableRows(trial).fill())
                        .lengthy(),
                own("10,000 upserts into a table of a million rows", SECONDS, trial -> new TableRows(trial).change())
                        .lengthy());
    }

    private void fill() throws Exception {
        int rows = trial.options().scaled(ROWS);
        write(LongStream.range(0, rows));
        RowLoads.once(trial, this::runWorker);
        expectRecords(rows);
    }

    private void change() throws Exception {
        int rows = trial.options().scaled(ROWS);
        write(LongStream.range(0, rows));
        runWorker("--upsert", "--upkeep-interval", "0");
        write(random.longs(0, rows).distinct().limit(rows / 100));
        RowLoads.once(trial, () -> runWorker("--upsert", "--upkeep-interval", "0"));
        expectRecords(rows + rows / 100);
    }

    private void write(LongStream keys) {
        try (Producer producer = cluster.producer()) {
            keys.forEach(key -> producer.send(ProducerRecord.of(
                    topic, ByteBuffer.allocate(Long.BYTES).putLong(key).array(), order(random, key))));
            producer.flush();
            RowLoads.expect("failed records", 0, producer.stats().failed());
        }
    }

    private void runWorker(String... options) throws Exception {
        Stream<String> command = Stream.of(
                "table",
                "run",
                "--topic",
                topic,
                "--subject",
                topic + "-value",
                "--to",
                lake.toString(),
                "--until-end");
        trial.lograft().commandLine(Stream.concat(command, Stream.of(options)).toArray(String[]::new));
    }

    /** Checks that a snapshot of the table has this many records in its files. A replaced row is still in its file. */
    private void expectRecords(int count) throws Exception {
        trial.workbench()
                .run(
                        "grep",
                        "-r",
                        "-q",
                        "-E",
                        "--include=*.json",
                        "\"total-records\" ?: ?\"" + count + "\"",
                        lake.toString());
    }

    /** No two values are equal, because Parquet would store a repeated one only once. */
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
