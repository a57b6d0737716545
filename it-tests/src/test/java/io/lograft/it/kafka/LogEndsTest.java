package io.lograft.it.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.client.Consumer;
import io.lograft.client.ConsumerOptions;
import io.lograft.client.Lograft;
import io.lograft.client.OffsetReset;
import io.lograft.it.fixtures.ClusterProcesses;
import io.lograft.it.fixtures.Eventually;
import io.lograft.it.fixtures.InstalledPackages;
import io.lograft.it.fixtures.Prometheus;
import io.lograft.it.fixtures.Shell;
import io.lograft.model.Isolation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.consumer.OffsetAndTimestamp;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * Whatever wrote a partition's last offsets, an idle reader's position becomes the end, and its fetch waits. Each client
 * reads each {@link LogShape}. A restore, a repair and a range that was given up leave the same empty batches as
 * compaction.
 */
@Tag("kafka")
@Tag("long")
class LogEndsTest {
    private static final Duration POLL = Duration.ofMillis(100);
    private static final Duration LONG = Duration.ofSeconds(60);
    private static final Path READERS = Shell.ROOT.resolve("it-tests/src/test/log-ends");
    private static final String[] SETTINGS = {
        "transaction.state.log.num.partitions=1",
        "offsets.topic.num.partitions=1",
        "group.initial.rebalance.delay.ms=0",
        "log.cleaner.backoff.ms=500",
        "log.retention.check.interval.ms=500"
    };

    /** Waiting clients fetch up to four times a second. One that does not wait fetches hundreds of times. */
    private static final int IDLE_FETCHES_PER_SECOND_MAX = 10;

    @RegisterExtension
    final ClusterProcesses broker = new ClusterProcesses(1).withKafka();

    @RegisterExtension
    final ClusterProcesses source = new ClusterProcesses(1).withKafka();

    @TempDir
    Path directory;

    private final List<Reader> readers = new ArrayList<>();
    private final List<LogShape> shapes = new ArrayList<>();
    private Admin admin;

    /** A client in a process of its own. Its group has its name. */
    private record Reader(String name, IsolationLevel isolation, List<LogShape> shapes, ExampleProcess process) {}

    @BeforeEach
    void start() throws Exception {
        broker.start(directory.resolve("broker"), SETTINGS);
        admin = Admin.create(Map.of("bootstrap.servers", broker.kafkaBootstrap()));
        shapes.addAll(LogShape.writeAll(admin, broker.kafkaBootstrap()));
    }

    @AfterEach
    void stop() {
        readers.forEach(reader -> reader.process().close());
        if (admin != null) {
            admin.close(Duration.ZERO);
        }
    }

    @Test
    void eachClientReachesTheEndAndWaits() throws Exception {
        check(List.of(IsolationLevel.READ_COMMITTED), Map.of());
    }

    /** Building Sarama and the packages takes minutes. */
    @Test
    void alsoInAMirrorsCopyWithBothIsolationLevelsAndWithFurtherClients() throws Exception {
        source.start(directory.resolve("source"), SETTINGS);
        LogShape.writeTransactions(source.kafkaBootstrap(), "mirrored");
        lograft("mirror", "create", "old", "--from", source.kafkaBootstrap(), "--topic", "mirrored");
        lograft("mirror", "promote", "old");
        shapes.add(new LogShape("mirrored", 4, 0L));

        Map<String, List<String>> further = new HashMap<>(installedPackages());
        if (ExampleClients.isBuilt("go")) {
            further.put("sarama", List.of(builtSarama()));
        }
        check(List.of(IsolationLevel.values()), further);
    }

    /** Kafka's consumers up to 2.1 use the group without a name if they have none. */
    private void checkTheGroupWithoutAName() throws Exception {
        LogShape shape = shapes.getFirst();
        admin.alterConsumerGroupOffsets("", Map.of(shape.partition(), new OffsetAndMetadata(1)))
                .all()
                .get();
        assertThat(committed("")).containsEntry(shape.topic(), 1L);
        lograft("group", "list");
        assertThat(lograft("group", "describe", "")).contains(shape.topic());
        lograft("group", "delete", "");
        assertThat(committed("")).isEmpty();
    }

    private void check(List<IsolationLevel> levels, Map<String, List<String>> furtherClients) throws Exception {
        boolean hasPython = ExampleClients.isBuilt("python");
        boolean hasNode = ExampleClients.isBuilt("node");
        for (IsolationLevel isolation : levels) {
            Eventually.holds(LONG, "the logs are compacted", () -> isReadByTheSdk(isolation));
            if (hasPython) {
                List<String> python = List.of(
                        ExampleClients.python(), READERS.resolve("read.py").toString());
                start("librdkafka", isolation, shapes, python, "librdkafka");
                start(
                        "kafka-python",
                        isolation,
                        shapes.stream().filter(shape -> !shape.hasMarkers()).toList(),
                        python,
                        "kafka-python");
            }
            if (hasNode) {
                start("kafkajs", isolation, shapes, List.of("node"), READERS.resolve("read.mjs") + "");
            }
            for (Map.Entry<String, List<String>> client : furtherClients.entrySet()) {
                start(client.getKey(), isolation, shapes, client.getValue());
            }
        }
        for (Reader reader : readers) {
            Eventually.holds(
                    LONG,
                    () -> reader.name() + " reaches the end: "
                            + reader.process().lines("") + ", committed " + committed(reader.name()) + "\n"
                            + reader.process().errors(),
                    () -> hasReadAll(reader) && isAtEnd(reader));
        }
        levels.forEach(this::readWithJava);
        assertThatFetchesWait();
        assertThat(readers)
                .allMatch(this::hasReadAll)
                .allMatch(reader -> reader.process().process().isAlive());
        checkTheGroupWithoutAName();
    }

    private boolean isReadByTheSdk(IsolationLevel isolation) {
        ConsumerOptions options = ConsumerOptions.builder()
                .isolation(isolation == IsolationLevel.READ_COMMITTED ? Isolation.COMMITTED : Isolation.UNCOMMITTED)
                .offsetReset(OffsetReset.EARLIEST)
                .build();
        try (Lograft cluster = Lograft.connect(broker.bootstrap());
                Consumer consumer = cluster.consumer(options)) {
            return shapes.stream().allMatch(shape -> {
                var partition = new io.lograft.model.TopicPartition(shape.topic(), 0);
                List<Long> read = new ArrayList<>();
                consumer.assign(partition);
                Eventually.holds(LONG, "the SDK reaches the end of " + shape.topic(), () -> {
                    consumer.poll(POLL).forEach(record -> read.add(record.offset()));
                    return consumer.position(partition) == shape.end();
                });
                return read.equals(shape.offsets(isolation));
            });
        }
    }

    private void readWithJava(IsolationLevel isolation) {
        // The client derives its id from this one, so that is longer still.
        String group = isolation + "x".repeat(249 - isolation.toString().length());
        Map<String, Object> settings = Map.of(
                "bootstrap.servers",
                broker.kafkaBootstrap(),
                "isolation.level",
                isolation.toString(),
                "auto.offset.reset",
                "earliest",
                "group.id",
                group);
        try (var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            Map<String, List<Long>> read = new HashMap<>();
            shapes.forEach(shape -> read.put(shape.topic(), new ArrayList<>()));
            consumer.subscribe(read.keySet());
            Eventually.holds(LONG, () -> "Java's client reaches the end: " + read, () -> {
                consumer.poll(POLL).forEach(record -> read.get(record.topic()).add(record.offset()));
                return !consumer.assignment().isEmpty()
                        && shapes.stream().allMatch(shape -> consumer.position(shape.partition()) == shape.end());
            });
            for (LogShape shape : shapes) {
                assertThat(read).containsEntry(shape.topic(), shape.offsets(isolation));
                assertThat(offsetAt(consumer, shape, 0))
                        .as("the first record of " + shape.topic())
                        .isEqualTo(shape.offsets(isolation).stream().findFirst());
                assertThat(offsetAt(consumer, shape, Long.MAX_VALUE)).isEmpty();
            }
        }
    }

    private static Optional<Long> offsetAt(KafkaConsumer<?, ?> consumer, LogShape shape, long timeMs) {
        return Optional.ofNullable(consumer.offsetsForTimes(Map.of(shape.partition(), timeMs))
                        .get(shape.partition()))
                .map(OffsetAndTimestamp::offset);
    }

    private void start(
            String client, IsolationLevel isolation, List<LogShape> read, List<String> program, String... arguments)
            throws IOException {
        String name = client + "-" + isolation;
        List<String> command = new ArrayList<>(program);
        command.addAll(List.of(arguments));
        command.addAll(List.of(broker.kafkaBootstrap(), isolation.toString(), name));
        read.forEach(shape -> command.add(shape.topic()));
        readers.add(new Reader(name, isolation, read, ExampleProcess.start(command, directory.resolve(name))));
    }

    private boolean hasReadAll(Reader reader) {
        return reader.shapes().stream()
                .allMatch(shape -> reader.process().lines("read " + shape.topic() + " ").stream()
                        .map(Long::valueOf)
                        .toList()
                        .equals(shape.offsets(reader.isolation())));
    }

    /** Only librdkafka shows its position, and commits past a marker. The others show the end by waiting. */
    private boolean isAtEnd(Reader reader) {
        if (!reader.name().startsWith("librdkafka")) {
            return true;
        }
        Map<String, Long> committed = committed(reader.name());
        List<String> positions = reader.process().lines("at ");
        return reader.shapes().stream()
                .allMatch(shape -> committed.getOrDefault(shape.topic(), -1L) == shape.end()
                        && positions.contains(shape.topic() + " " + shape.end()));
    }

    private Map<String, Long> committed(String group) {
        return admin
                .listConsumerGroupOffsets(group)
                .partitionsToOffsetAndMetadata()
                .toCompletionStage()
                .toCompletableFuture()
                .join()
                .entrySet()
                .stream()
                .collect(Collectors.toMap(
                        entry -> entry.getKey().topic(),
                        entry -> entry.getValue().offset()));
    }

    private void assertThatFetchesWait() throws Exception {
        long startNs = System.nanoTime();
        double before = fetches();
        Thread.sleep(Duration.ofSeconds(2));
        double perSecond = (fetches() - before) * 1e9 / (System.nanoTime() - startNs);
        assertThat(perSecond).isLessThanOrEqualTo(IDLE_FETCHES_PER_SECOND_MAX * readers.size());
    }

    private double fetches() throws IOException {
        return Prometheus.value(
                Prometheus.get("http://" + broker.httpAddress(1) + "/metrics"),
                "lograft_requests_total{protocol=\"kafka\",request=\"Fetch\"}");
    }

    private Map<String, List<String>> installedPackages() throws Exception {
        Path folder = Files.createDirectory(directory.resolve("packages"));
        String python = InstalledPackages.python(folder);
        InstalledPackages.node(folder);
        Path forPython = Files.copy(READERS.resolve("with_package.py"), folder.resolve("with_package.py"));
        Path forNode = Files.copy(READERS.resolve("with-package.mjs"), folder.resolve("with-package.mjs"));
        return Map.of("python", List.of(python, forPython.toString()), "node", List.of("node", forNode.toString()));
    }

    private String builtSarama() throws Exception {
        String program = directory.resolve("read").toString();
        Shell.inRoot()
                .with("GO111MODULE", "off")
                .with("GOFLAGS", "")
                .with("GOPATH", "/usr/share/gocode")
                .with("GOCACHE", ExampleClients.program("go/target/cache"))
                .with("CGO_CFLAGS", "-O1 -w")
                .run(Duration.ofMinutes(5), "go", "build", "-o", program, READERS.resolve("read.go") + "")
                .orFail();
        return program;
    }

    private String lograft(String... arguments) throws Exception {
        return Shell.lograft(broker.bootstrap(), "", arguments).orFail();
    }
}
