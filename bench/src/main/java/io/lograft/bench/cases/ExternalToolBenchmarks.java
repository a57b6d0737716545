package io.lograft.bench.cases;

import io.lograft.bench.cluster.BenchEnvironment;
import io.lograft.bench.load.SdkLoadDriver;
import io.lograft.bench.report.BenchSample;
import io.lograft.bench.run.BenchOptions;
import io.lograft.bench.run.BenchTrial;
import io.lograft.client.Lograft;
import io.lograft.client.NewTopic;
import io.lograft.client.Producer;
import io.lograft.client.ProducerRecord;
import io.lograft.model.TopicPartition;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.HdrHistogram.Histogram;

/**
 * The benchmark cases whose measurement is done by an external program. They cover the Python and Node.js clients,
 * compaction and the web console.
 */
final class ExternalToolBenchmarks {
    private static final List<String> PAGES = List.of(
            "/api/cluster",
            "/api/topics",
            "/api/topic?topic=topic-0",
            "/api/records?topic=topic-0",
            "/api/groups",
            "/api/group?group=group-0",
            "/api/events",
            "/metrics?detail=topic");

    /** The readers come after the writers, whose records they read. */
    private static final List<ClientProgram> CLIENT_PROGRAMS = List.of(
            new ClientProgram("write.py", "", 1, List.of("lograft", "asyncio", "confluent")),
            new ClientProgram("write.cjs", "", 1, List.of("publish", "publishAll", "kafkajs")),
            new ClientProgram("read.py", ", reading", 1, List.of("lograft", "asyncio", "confluent")),
            new ClientProgram("transact.py", ", transactions", 400, List.of("lograft", "confluent")),
            new ClientProgram("transact.cjs", ", transactions", 400, List.of("lograft", "kafkajs")));

    /** A program of {@code bench/clients}. The benchmark's number of records is divided by {@code divisor} for it. */
    private record ClientProgram(String file, String work, int divisor, List<String> clients) {}

    private ExternalToolBenchmarks() {}

    /**
     * Measures the client CPU time for a written record, a read one and a transaction, of Lograft's Python and Node.js
     * packages against confluent-kafka and KafkaJS.
     */
    static void clients(BenchTrial trial) throws Exception {
        BenchEnvironment workbench = trial.workbench();
        String python =
                workbench.run(workbench.source("examples/python-with"), "grpc", "google.protobuf", "confluent_kafka");
        Path work = workbench.newDirectory("clients");
        Path nodePackage = Files.createDirectories(work.resolve("node/@lograft/client"));
        workbench.run(
                workbench.source("client/python/assemble"),
                work.resolve("python").toString());
        String archive = workbench.run(workbench.source("client/node/build"), work.toString());
        workbench.run("tar", "-xzf", archive, "-C", nodePackage.toString(), "--strip-components", "1");
        workbench.run(workbench.source("examples/kafka/build"), "node");
        Map<String, String> paths = Map.of(
                "PYTHONPATH",
                work.resolve("python").toString(),
                "NODE_PATH",
                String.join(
                        ":",
                        work.resolve("node").toString(),
                        workbench.source("client/node/node_modules"),
                        workbench.source("examples/kafka/node/node_modules")));
        String topic = trial.newTopic(ThroughputBenchmarks.PARTITIONS, Map.of());
        int records = trial.options().scaled(trial.options().number("RECORDS", 200_000));
        for (ClientProgram program : CLIENT_PROGRAMS) {
            boolean isPython = program.file().endsWith(".py");
            for (String client : program.clients()) {
                String address = Set.of("confluent", "kafkajs").contains(client)
                        ? trial.brokers().kafkaAddresses()
                        : trial.lograft().grpcAddresses();
                String micros = workbench.run(
                        paths,
                        isPython ? python : "node",
                        "bench/clients/" + program.file(),
                        client,
                        address,
                        topic,
                        String.valueOf(Math.max(2, records / program.divisor())));
                trial.figure(
                        (isPython ? "Python, " : "Node.js, ") + client + program.work() + ": " + BenchSample.CLIENT_CPU,
                        Double.parseDouble(micros));
            }
        }
    }

    /** {@code CompactionBench} runs Lograft's compaction and Kafka's cleaner over the same files, without brokers. */
    static void compact(BenchTrial trial) throws Exception {
        BenchOptions options = trial.options();
        String output = trial.workbench()
                .run(
                        "mvn",
                        "-B",
                        "-q",
                        "test",
                        "-pl",
                        "broker-node/log",
                        "-am",
                        "-Dtest=CompactionBench",
                        "-Dcompaction.bench=" + trial.workbench().newDirectory("compaction"),
                        "-Dcompaction.runs=1",
                        "-Dcompaction.records=" + options.scaled(options.number("RECORDS", 5_000_000)),
                        "-Dcompaction.keys=" + options.scaled(options.number("KEYS", 500_000)),
                        "-Dcompaction.map=" + options.number("MAP_BYTES", 32 << 20));
        for (String system : List.of("Lograft", "Kafka")) {
            Matcher median =
                    Pattern.compile("(?i)" + system + ": median (\\d+)").matcher(output);
            if (!median.find()) {
                throw new IllegalStateException("CompactionBench has printed no rate for " + system + ": " + output);
            }
            trial.figure(system + "'s cleaner, " + BenchSample.RATE, Double.parseDouble(median.group(1)) / 1000);
        }
    }

    /** Times the console's requests with many topics and as many lagging groups, and its pages in Chromium. */
    static void console(BenchTrial trial) throws Exception {
        Lograft cluster = ((SdkLoadDriver) trial.driver()).cluster();
        Producer producer = cluster.producer();
        int count = trial.options().scaled(trial.options().number("COUNT", 10_000));
        if (cluster.admin().describeTopics(List.of()).stream()
                .noneMatch(topic -> topic.name().equals("topic-0"))) {
            create(
                    count,
                    i -> cluster.admin()
                            .createTopicAsync(NewTopic.of("topic-" + i).withReplication(1)));
            create(count, i -> producer.send(ProducerRecord.of("topic-" + i, "a record")));
            create(
                    count,
                    i -> cluster.admin()
                            .groups()
                            .alterAsync("group-" + i, Map.of(new TopicPartition("topic-" + i, 0), 0L)));
        }
        int visits = Math.max(3, trial.options().scaled(21));
        for (String path : PAGES) {
            Histogram micros = new Histogram(3);
            for (int visit = 0; visit < visits; visit++) {
                long startNs = System.nanoTime();
                trial.lograft().page(1, path);
                micros.recordValue((System.nanoTime() - startNs) / 1000);
            }
            trial.figure("`" + path + "`, ms", micros.getValueAtPercentile(50) / 1e3);
        }
        if (Stream.of(System.getenv("PATH").split(":", -1))
                .noneMatch(path -> Files.isExecutable(Path.of(path, "chromium")))) {
            System.err.println("The times in a browser are left out, because chromium is not installed.");
            return;
        }
        String browser = "it-tests/src/test/console";
        trial.workbench().run("npm", "--prefix", browser, "ci", "--ignore-scripts", "--no-audit", "--no-fund");
        System.out.println(trial.workbench()
                        .run("node", browser + "/times.js", trial.lograft().consoleUrl(1), String.valueOf(visits))
                + "\n");
    }

    private static void create(int count, IntFunction<CompletableFuture<?>> one) {
        for (int from = 0; from < count; from += 50) {
            IntStream.range(from, Math.min(count, from + 50))
                    .mapToObj(one)
                    .toList()
                    .forEach(CompletableFuture::join);
        }
    }
}
