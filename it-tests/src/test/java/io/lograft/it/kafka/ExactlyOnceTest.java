package io.lograft.it.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.client.Lograft;
import io.lograft.client.NewTopic;
import io.lograft.it.fixtures.Eventually;
import io.lograft.it.fixtures.ReplicatedTopics;
import io.lograft.it.fixtures.SharedCluster;
import io.lograft.it.fixtures.Shell;
import io.lograft.testing.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * The examples that use transactions. Each framework goes through the kills of {@link ExactlyOnceRun}. The clients for
 * Node.js and Python commit and abort. A case can be run alone: {@code bin/test ExactlyOnceTest#flink}.
 */
@Tag("kafka")
class ExactlyOnceTest {
    /** What the applications print stays here. */
    private static final Path PRINTED = Path.of("target", "exactly-once");

    private static final int PARTITIONS = 3;
    private static final int STEP = 400;
    private static final Duration LONG = Duration.ofMinutes(3);

    @RegisterExtension
    final SharedCluster cluster = new SharedCluster(3);

    @TempDir
    Path directory;

    private String address;
    private Admin admin;
    private KafkaProducer<String, String> producer;

    @BeforeEach
    void connect() {
        address = cluster.brokers().kafkaBootstrap();
        Map<String, Object> settings = Map.of("bootstrap.servers", address);
        admin = Admin.create(settings);
        producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
    }

    @AfterEach
    void disconnect() {
        producer.close(Duration.ZERO);
        admin.close(Duration.ZERO);
    }

    @Test
    @Tag("long")
    void streams() throws Exception {
        ExampleClients.buildOrSkip("java");
        count("streams", ExampleClients.java("StreamsCount"));
    }

    @Test
    @Tag("long")
    void flink() throws Exception {
        ExampleClients.buildOrSkip("flink");
        count("flink", ExampleClients.framework("flink", "FlinkCount"));
    }

    private void count(String name, String[] command) throws IOException {
        String input = name + "-in";
        String state = directory.resolve("state").toString();
        create(input, PARTITIONS);
        try (OutputTopic output = new OutputTopic(address, create(name, PARTITIONS));
                KilledProgram application = start(name, command, address, input, name, state)) {
            runOf(application, output, (key, number) -> producer.send(new ProducerRecord<>(input, key, key)))
                    .run(STEP);
        }
    }

    @Test
    @Tag("long")
    void spring() throws Exception {
        ExampleClients.buildOrSkip("spring");
        create("spring-in", PARTITIONS);
        try (OutputTopic output = new OutputTopic(address, create("spring", PARTITIONS));
                KilledProgram application = start(
                        "spring",
                        ExampleClients.framework("spring", "SpringCopy"),
                        "--spring.kafka.bootstrap-servers=" + address,
                        "--input=spring-in",
                        "--output=spring")) {
            ExactlyOnceRun.Input input =
                    (key, number) -> producer.send(new ProducerRecord<>("spring-in", key, Integer.toString(number)));
            // Each record is a transaction of its own.
            runOf(application, output, input).run(STEP / 5);
        }
    }

    @Test
    @Tag("long")
    void connectSource() throws Exception {
        ExampleClients.buildOrSkip("java");
        Path lines = Files.createFile(directory.resolve("lines.txt"));
        String listener = "http://127.0.0.1:" + FreePorts.forBrokers(1);
        List<String> settings =
                new ArrayList<>(Files.readAllLines(Path.of(ExampleClients.program("connect/worker.properties"))));
        settings.addAll(List.of(
                "bootstrap.servers=" + address,
                "listeners=" + listener,
                "plugin.discovery=service_load",
                "offset.storage.partitions=" + PARTITIONS,
                "status.storage.partitions=" + PARTITIONS));
        Path worker = Files.write(directory.resolve("worker.properties"), settings);
        try (OutputTopic output = new OutputTopic(address, create("lines", PARTITIONS));
                KilledProgram application = start(
                        "connect",
                        ExampleClients.framework("java", "org.apache.kafka.connect.cli.ConnectDistributed"),
                        worker.toString())) {
            registerSource(application, listener, lines);
            ExactlyOnceRun.Input input =
                    (key, number) -> Files.writeString(lines, key + " " + number + "\n", StandardOpenOption.APPEND);
            runOf(application, output, input).run(STEP);
        }
    }

    private static void registerSource(KilledProgram worker, String listener, Path lines) throws IOException {
        String connector = Files.readString(Path.of(ExampleClients.program("connect/file-source.json")))
                .replace("lines.txt", lines.toString());
        HttpRequest request = HttpRequest.newBuilder(URI.create(listener + "/connectors/lines/config"))
                .header("Content-Type", "application/json")
                .PUT(HttpRequest.BodyPublishers.ofString(connector))
                .timeout(LONG)
                .build();
        try (HttpClient http = HttpClient.newHttpClient()) {
            Eventually.holds(LONG, () -> "the connector is registered; Connect said\n" + worker.tail(), () -> {
                worker.assertAlive();
                HttpResponse<String> response = http.send(request, HttpResponse.BodyHandlers.ofString());
                if (response.statusCode() / 100 != 2) {
                    throw new IOException(response.body());
                }
                return true;
            });
        }
    }

    @Test
    @Tag("long")
    void kafkaJs() throws Exception {
        ExampleClients.buildOrSkip("node");
        commitsAndAborts("kafkajs", "node", "node/transactions.mjs");
    }

    /** This client sends the highest version that the broker announces, also of AddPartitionsToTxn. */
    @Test
    @Tag("long")
    void platformatic() throws Exception {
        ExampleClients.buildOrSkip("node");
        commitsAndAborts("platformatic", "node", "node/transactions-with-platformatic.mjs");
    }

    @Test
    void librdkafka() throws Exception {
        ExampleClients.buildOrSkip("python");
        commitsAndAborts("librdkafka", ExampleClients.python(), "python/transactions.py");
    }

    @Test
    @Tag("long")
    void javaAndSaramaSkipAbortedTransactionsThatOverlap() throws Exception {
        String topic = "overlap";
        List<TopicPartition> partitions = create(topic, 1);
        try (KafkaProducer<String, String> a = begin("overlap-a");
                KafkaProducer<String, String> b = begin("overlap-b");
                KafkaProducer<String, String> c = begin("overlap-c");
                OutputTopic output = new OutputTopic(address, partitions)) {
            a.send(new ProducerRecord<>(topic, "a1")).get();
            b.send(new ProducerRecord<>(topic, "b1")).get();
            c.send(new ProducerRecord<>(topic, "c1")).get();
            b.send(new ProducerRecord<>(topic, "b2")).get();
            a.send(new ProducerRecord<>(topic, "a2")).get();
            b.abortTransaction();
            a.abortTransaction();
            c.commitTransaction();
            a.beginTransaction();
            a.send(new ProducerRecord<>(topic, "last")).get();
            a.commitTransaction();

            Eventually.holds(LONG, "no transaction is open", () -> {
                output.poll();
                return output.isReadToEnd();
            });
            assertThat(output.committed()).map(ConsumerRecord::value).containsExactly("c1", "last");
        }

        ExampleClients.buildOrSkip("go");
        String printed = Shell.inRoot()
                .run(LONG, ExampleClients.program("go/target/committed"), address, topic, "2")
                .orFail();
        assertThat(printed.lines()).containsExactly("read c1", "read last");
    }

    private KafkaProducer<String, String> begin(String transactionalId) {
        KafkaProducer<String, String> producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", address, "transactional.id", transactionalId),
                new StringSerializer(),
                new StringSerializer());
        producer.initTransactions();
        producer.beginTransaction();
        return producer;
    }

    /** KafkaJS delivers a1 if the broker lists the first two aborted transactions in the order of their markers. */
    private void commitsAndAborts(String name, String interpreter, String program) throws Exception {
        try (OutputTopic output = new OutputTopic(address, create(name, 1))) {
            String printed = Shell.inRoot()
                    .run(LONG, interpreter, ExampleClients.program(program), address, name, name)
                    .orFail();

            assertThat(printed.lines().filter(line -> line.startsWith("read "))).containsExactly("read a3", "read a4");
            Eventually.holds(LONG, "no transaction is open", () -> {
                output.poll();
                return output.isReadToEnd();
            });
            assertThat(output.all())
                    .map(ConsumerRecord::value)
                    .containsExactly("a1", "b1", "b2", "a2", "a3", "b3", "a4", "receipt");
            assertThat(output.committed()).map(ConsumerRecord::value).containsExactly("a3", "a4", "receipt");
            long afterA4 = output.committed().get(1).offset() + 1;
            Eventually.holds(
                    LONG,
                    "the group's offset is " + afterA4,
                    () -> admin.listConsumerGroupOffsets(name)
                                    .partitionsToOffsetAndMetadata()
                                    .get()
                                    .get(new TopicPartition(name, 0))
                                    .offset()
                            == afterA4);
        }
    }

    private List<TopicPartition> create(String topic, int partitions) {
        try (Lograft lograft = Lograft.connect(cluster.bootstrap())) {
            ReplicatedTopics.create(
                    lograft.admin(),
                    NewTopic.of(topic).withPartitions(partitions).withReplication(3));
        }
        return IntStream.range(0, partitions)
                .mapToObj(partition -> new TopicPartition(topic, partition))
                .toList();
    }

    private KilledProgram start(String name, String[] command, String... arguments) throws IOException {
        return new KilledProgram(PRINTED.resolve(name + ".out"), directory, command, arguments);
    }

    private ExactlyOnceRun runOf(KilledProgram application, OutputTopic output, ExactlyOnceRun.Input input) {
        return new ExactlyOnceRun(cluster.brokers(), admin, application, input, output);
    }
}
