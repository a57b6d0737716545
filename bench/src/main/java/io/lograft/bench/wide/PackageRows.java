package io.lograft.bench.wide;

import static io.lograft.bench.wide.RowClients.VALUES;
import static io.lograft.bench.wide.RowFixtures.PARTITIONS;
import static io.lograft.bench.wide.WideRow.CALLS;
import static io.lograft.bench.wide.WideRow.RECORDS;
import static io.lograft.bench.wide.WideRow.both;
import static io.lograft.bench.wide.WideRow.own;

import io.lograft.bench.cluster.BenchEnvironment;
import io.lograft.bench.report.BenchSample;
import io.lograft.bench.run.BenchCase;
import io.lograft.bench.run.BenchTrial;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The rows for Python and Node.js, which run the programs of {@code bench/clients}. Those time themselves, so their start
 * does not count. On Kafka they use confluent-kafka, which wraps librdkafka, or KafkaJS.
 */
final class PackageRows {
    private static final Set<String> KAFKA_CLIENTS = Set.of("confluent", "kafkajs");

    /** Each writer sends this many records before its clock starts. */
    private static final int UNTIMED_RECORDS = 1;

    private PackageRows() {}

    static List<WideRow> all() {
        return List.of(
                both("Python, confluent-kafka writes", RECORDS, run("write.py", "confluent"))
                        .needing(OutsideProgram.CONFLUENT_KAFKA),
                both("Python, confluent-kafka reads", RECORDS, run("read.py", "confluent"))
                        .needing(OutsideProgram.CONFLUENT_KAFKA),
                python("the package writes", RECORDS, "write.py", "lograft"),
                python("the package writes with asyncio", RECORDS, "write.py", "asyncio"),
                python("the package reads", RECORDS, "read.py", "lograft"),
                python("the package reads with asyncio", RECORDS, "read.py", "asyncio"),
                python("the package's transactions", CALLS, "transact.py", "lograft"),
                node("the package writes", RECORDS, "write.cjs", "publish"),
                node("the package writes with `publishAll`", RECORDS, "write.cjs", "publishAll"),
                node("the package reads", RECORDS, "read.cjs", "lograft"),
                node("the package's transactions", CALLS, "transact.cjs", "lograft"));
    }

    private static WideRow python(String name, String figure, String file, String client) {
        return own("Python, " + name, figure, run(file, client))
                .besideKafka(run(file, "confluent"))
                .needing(OutsideProgram.CONFLUENT_KAFKA, OutsideProgram.PYTHON_GRPC);
    }

    private static WideRow node(String name, String figure, String file, String client) {
        return own("Node.js, " + name, figure, run(file, client))
                .besideKafka(run(file, "kafkajs"))
                .needing(OutsideProgram.KAFKAJS);
    }

    private static BenchCase.Steps run(String file, String client) {
        return trial -> {
            if (file.startsWith("read")) {
                // The whole topic is read, so that no client makes the brokers send more than it counts.
                int count = trial.options().scaled(300_000);
                String topic = trial.sharedTopic(
                        PARTITIONS, Map.of(), name -> RowFixtures.fill(trial, name, count, count, VALUES, Map.of()));
                measure(trial, file, client, topic, count);
            } else if (file.startsWith("write")) {
                String topic = RowFixtures.topic(trial);
                RowLoads.writing(
                        trial,
                        topic,
                        () -> UNTIMED_RECORDS
                                + measure(
                                        trial,
                                        file,
                                        client,
                                        topic,
                                        trial.options().scaled(100_000)));
            } else {
                measure(
                        trial,
                        file,
                        client,
                        RowFixtures.topic(trial),
                        trial.options().scaled(100));
            }
        };
    }

    private static long measure(BenchTrial trial, String file, String client, String topic, int count)
            throws Exception {
        BenchEnvironment workbench = trial.workbench();
        boolean isPython = file.endsWith(".py");
        boolean isKafkas = KAFKA_CLIENTS.contains(client);
        String interpreter = isPython
                ? workbench.run("examples/python-with", isKafkas ? "confluent_kafka" : "grpc, google.protobuf")
                : "node";
        Map<String, String> paths = isPython ? pythonPath(workbench) : nodePath(workbench);
        String address =
                isKafkas ? trial.brokers().kafkaAddresses() : trial.lograft().grpcAddresses();
        double[] seconds = {0};
        trial.meter(() -> {
            seconds[0] = Double.parseDouble(workbench.run(
                    paths, interpreter, "bench/clients/" + file, client, address, topic, String.valueOf(count)));
            return count;
        });
        trial.figure(BenchSample.RATE, count / seconds[0] / 1000);
        return count;
    }

    /** Builds the package once in a run. */
    private static Map<String, String> pythonPath(BenchEnvironment workbench) throws Exception {
        Path directory = workbench.scratch("python");
        if (!Files.exists(directory)) {
            workbench.run("client/python/assemble", directory.toString());
        }
        return Map.of("PYTHONPATH", directory.toString());
    }

    /** Builds the package once in a run. */
    private static Map<String, String> nodePath(BenchEnvironment workbench) throws Exception {
        Path directory = workbench.scratch("node");
        if (!Files.exists(directory)) {
            String archive = workbench.run("client/node/build", directory.toString());
            Path unpacked = Files.createDirectories(directory.resolve("@lograft/client"));
            workbench.run("tar", "-xzf", archive, "-C", unpacked.toString(), "--strip-components", "1");
        }
        return Map.of(
                "NODE_PATH",
                String.join(
                        ":",
                        directory.toString(),
                        workbench.source("client/node/node_modules"),
                        workbench.source("examples/kafka/node/node_modules")));
    }
}
