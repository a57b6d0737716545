package io.lograft.it.mirror;

import static io.lograft.it.mirror.MirrorChecks.PATIENCE;
import static io.lograft.it.mirror.MirrorChecks.awaitMirror;
import static io.lograft.it.mirror.MirrorChecks.lograft;
import static io.lograft.it.mirror.MirrorChecks.records;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.lograft.client.Lograft;
import io.lograft.it.ClusterProcesses;
import io.lograft.it.Eventually;
import io.lograft.it.Shell;
import io.lograft.it.kafka.ExampleClients;
import io.lograft.it.kafka.KilledProgram;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Moves from a real Kafka with the commands of the guide, while it is written to and brokers of both sides are killed. */
@Tag("kafka")
@Tag("programs")
class KafkaMigrationTest {
    private static final Path GUIDE = Shell.ROOT.resolve("docs/guides/migrate-from-a-running-kafka.md");
    private static final int KEYS = 5;
    private static final int STEP = 100;

    /** On a slow machine, {@code -Dmirror.brokers=1} makes the kill a restart of the only leader. */
    @RegisterExtension
    final ClusterProcesses brokers = new ClusterProcesses(Integer.getInteger("mirror.brokers", 3)).withKafka();

    @RegisterExtension
    final ClusterProcesses oneBroker = new ClusterProcesses(1).withKafka();

    @TempDir
    Path directory;

    private RealKafka kafka;

    @BeforeEach
    void startKafka() throws Exception {
        kafka = new RealKafka(directory.resolve("kafka"));
        kafka.start();
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", kafka.address()))) {
            Map<String, String> compacted =
                    Map.of("cleanup.policy", "compact", "segment.ms", "1000", "min.cleanable.dirty.ratio", "0.01");
            admin.createTopics(List.of(
                            topic("payments", 3),
                            topic("latest", 1).configs(compacted),
                            topic("words", 2),
                            topic("counts", 2)))
                    .all()
                    .get();
            admin.createAcls(List.of(new AclBinding(
                            new ResourcePattern(ResourceType.TOPIC, "reports", PatternType.PREFIXED),
                            new AccessControlEntry("User:alice", "*", AclOperation.READ, AclPermissionType.ALLOW))))
                    .all()
                    .get();
        }
    }

    private static NewTopic topic(String name, int partitions) {
        return new NewTopic(name, partitions, (short) 1);
    }

    @AfterEach
    void stopKafka() {
        if (kafka != null) {
            kafka.close();
        }
    }

    @Test
    void recordsGroupsAndStreamsGoOnWhereTheyWere() throws Exception {
        assumeTrue(ExampleClients.isBuilt("java"));
        Path files = Files.createDirectory(directory.resolve("files"));
        Files.writeString(files.resolve("old.properties"), kafka.clientProperties(RealKafka.PASSWORD));
        Files.writeString(files.resolve("wrong.properties"), kafka.clientProperties("not-the-password"));
        brokers.start(
                directory.resolve("brokers"),
                Stream.concat(Stream.of(MirrorChecks.SETTINGS), Stream.of("mirror.config.dir=" + files))
                        .toArray(String[]::new));
        String create = "mirror create old --from " + kafka.secureAddress() + " --from-config ";
        assertThat(lograft(brokers, create + "wrong.properties").err())
                .contains("signing in")
                .doesNotContain("not-the-password");
        assertThat(lograft(brokers, create + "old.properties --acls --dry-run").orFail())
                .contains("1 ACL", "User:alice");
        Deque<String> guide = commandsOfTheGuide();
        Map<TopicPartition, OffsetAndMetadata> billing;
        Map<TopicPartition, OffsetAndMetadata> shipping;

        try (Lograft cluster = Lograft.connect(brokers.bootstrap());
                SourceLoad load = new SourceLoad(kafka.address())) {
            count(kafka.address(), ExampleClients.java("StreamsCount"), "state-at-kafka", 1);
            followUpTo(guide, "mirror describe");
            load.awaitRounds(10);
            billing = readAndCommit("billing");
            List<Integer> leader = List.of(cluster.admin()
                    .describeTopic("payments")
                    .partitions()
                    .getFirst()
                    .leader());
            brokers.kill(leader);
            load.awaitRounds(20);
            kafka.kill();
            brokers.restart(leader);
            kafka.start();
            load.awaitRounds(20);
            shipping = readAndCommit("shipping");
            load.awaitRounds(3);
            Eventually.holds(
                    PATIENCE,
                    "the group is here",
                    () -> !cluster.admin().groups().committed("billing").isEmpty());
            awaitMirror(
                    cluster,
                    "old",
                    "all is mirrored",
                    mirror -> mirror.partitions().stream()
                            .allMatch(copy -> copy.state().equals("mirroring")));
            anOpenTransactionPreventsThePromotion();
            followUpTo(guide, "mirror promote");
        }
        followUpTo(guide, "nothing");

        List<MirrorChecks.Seen> payments = records(kafka.address(), "payments");
        assertThat(records(brokers.kafkaBootstrap(), "payments"))
                .hasSizeGreaterThan(300)
                .isEqualTo(payments);
        assertThat(lastOfEachKey(brokers.kafkaBootstrap())).hasSize(25).isEqualTo(lastOfEachKey(kafka.address()));
        assertThat(lograft(brokers, "topic describe payments").orFail()).contains("2592000000");
        goesOn("billing", billing, payments);
        goesOn("shipping", shipping, payments);
        kafka.kill();
        count(brokers.kafkaBootstrap(), ExampleClients.java("StreamsCount"), "state-at-lograft", 2);
        brokers.ids().forEach(id -> assertThat(brokers.said(id)).doesNotContain(RealKafka.PASSWORD));
    }

    @Test
    void flinkGoesOnFromItsCheckpoint() throws Exception {
        assumeTrue(ExampleClients.isBuilt("flink"));
        oneBroker.start(directory.resolve("brokers"), MirrorChecks.SETTINGS);
        lograft(oneBroker, "mirror create old --from " + kafka.address()).orFail();
        count(kafka.address(), ExampleClients.framework("flink", "FlinkCount"), "checkpoints", 1);
        lograft(oneBroker, "mirror promote old").orFail();
        kafka.kill();
        count(oneBroker.kafkaBootstrap(), ExampleClients.framework("flink", "FlinkCount"), "checkpoints", 2);
    }

    private void anOpenTransactionPreventsThePromotion() throws Exception {
        try (KafkaProducer<String, String> producer =
                MirrorChecks.producer(kafka.address(), Map.of("transactional.id", "open"))) {
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>("payments", "k", "never committed"))
                    .get();
            assertThat(lograft(brokers, "mirror promote old --wait 3").err())
                    .contains("no topic of mirror old was made writable");
            producer.abortTransaction();
        }
    }

    private Deque<String> commandsOfTheGuide() throws IOException {
        Deque<String> commands = Pattern.compile("(?ms)^ *```sh\n(.*?)^ *```")
                .matcher(Files.readString(GUIDE))
                .results()
                .flatMap(block -> block.group(1).lines())
                .map(line -> line.strip().replace("bin/lograft ", "").replace("kafka-1:9093", kafka.secureAddress()))
                .collect(Collectors.toCollection(ArrayDeque::new));
        assertThat(commands)
                .anyMatch(line -> line.startsWith("mirror verify"))
                .anyMatch(line -> line.startsWith("mirror promote"));
        return commands;
    }

    private void followUpTo(Deque<String> guide, String command) {
        while (!guide.isEmpty() && !guide.peek().startsWith(command)) {
            lograft(brokers, guide.remove()).orFail();
        }
    }

    private Map<TopicPartition, OffsetAndMetadata> readAndCommit(String group) {
        try (KafkaConsumer<String, String> consumer =
                MirrorChecks.consumer(kafka.address(), Map.of("group.id", group, "auto.offset.reset", "earliest"))) {
            consumer.assign(payments());
            assertThat(MirrorChecks.rest(consumer)).isNotEmpty();
            consumer.commitSync();
            return consumer.committed(payments());
        }
    }

    private void goesOn(String group, Map<TopicPartition, OffsetAndMetadata> committed, List<MirrorChecks.Seen> all) {
        try (KafkaConsumer<String, String> consumer =
                MirrorChecks.consumer(brokers.kafkaBootstrap(), Map.of("group.id", group))) {
            consumer.assign(payments());
            assertThat(MirrorChecks.rest(consumer))
                    .isNotEmpty()
                    .isEqualTo(all.stream()
                            .filter(one -> one.offset()
                                    >= committed
                                            .get(new TopicPartition("payments", one.partition()))
                                            .offset())
                            .toList());
        }
    }

    private static Set<TopicPartition> payments() {
        return IntStream.range(0, 3)
                .mapToObj(number -> new TopicPartition("payments", number))
                .collect(Collectors.toSet());
    }

    private static Map<String, MirrorChecks.Seen> lastOfEachKey(String address) {
        return records(address, "latest").stream()
                .collect(Collectors.toMap(MirrorChecks.Seen::key, Function.identity(), (first, second) -> second));
    }

    /** Writes more words, and runs the application until each key has had each count once. */
    private void count(String address, String[] command, String state, int round) throws IOException {
        try (KafkaProducer<String, String> producer = MirrorChecks.producer(address, Map.of())) {
            IntStream.range(0, STEP)
                    .forEach(i -> producer.send(new ProducerRecord<>("words", "k" + i % KEYS, "k" + i % KEYS)));
        }
        Path stateDirectory = directory.resolve(state);
        try (KilledProgram application = new KilledProgram(
                directory.resolve("printed-" + round),
                directory,
                command,
                address,
                "words",
                "counts",
                stateDirectory.toString())) {
            Eventually.holds(
                    PATIENCE,
                    () -> "all is counted: " + application.tail(),
                    () -> records(address, "counts").size() >= round * STEP);
            if (state.equals("checkpoints")) {
                // A checkpoint that still names a transaction of the source cannot be restored elsewhere.
                long taken = lastCheckpoint(stateDirectory);
                Eventually.holds(
                        PATIENCE,
                        "a checkpoint without records",
                        () -> lastCheckpoint(stateDirectory) > taken + 2 || round > 1);
            }
        }
        assertThat(records(address, "counts").stream().map(one -> one.key() + "=" + one.value()))
                .containsExactlyInAnyOrderElementsOf(IntStream.range(0, round * STEP)
                        .mapToObj(i -> "k" + i % KEYS + "=" + (i / KEYS + 1))
                        .toList());
    }

    /** Flink deletes old checkpoints meanwhile, so this looks at names only. */
    private static long lastCheckpoint(Path checkpoints) {
        return Stream.of(checkpoints.toFile().listFiles())
                .flatMap(job -> Stream.of(job.list()))
                .filter(name -> name.startsWith("chk-"))
                .mapToLong(name -> Long.parseLong(name.substring("chk-".length())))
                .max()
                .orElse(0);
    }
}
