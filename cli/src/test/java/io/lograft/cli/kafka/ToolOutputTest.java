package io.lograft.cli.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.report.ClusterJson;
import io.lograft.cli.CliCommandResult;
import io.lograft.cli.CommandOutputStream;
import io.lograft.cli.topic.TopicJson;
import io.lograft.client.Lograft;
import io.lograft.client.Producer;
import io.lograft.client.ProducerRecord;
import io.lograft.client.fake.FakeCluster;
import io.lograft.client.fake.FakeGroupAdmin;
import io.lograft.client.fake.FakeReplicas;
import io.lograft.model.TopicId;
import io.lograft.model.TopicPartition;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the tools print, as scripts for Kafka read it. The texts were compared with those of Kafka's own tools. */
@Tag("slow")
class ToolOutputTest {
    @TempDir
    Path directory;

    private final InputStream realInput = System.in;
    private FakeCluster cluster = new FakeCluster(1);
    private String out;
    private String err;

    @AfterEach
    void stop() {
        System.setIn(realInput);
        cluster.close();
    }

    private int run(String tool, String... arguments) {
        ByteArrayOutputStream outBytes = new ByteArrayOutputStream();
        ByteArrayOutputStream errBytes = new ByteArrayOutputStream();
        List<String> line = new java.util.ArrayList<>(List.of(tool, "--bootstrap-server", cluster.bootstrap()));
        line.addAll(Arrays.asList(arguments));
        int status = KafkaTools.run(
                line,
                Map.of(),
                CommandOutputStream.to(outBytes),
                new PrintStream(errBytes, true, StandardCharsets.UTF_8));
        out = outBytes.toString(StandardCharsets.UTF_8);
        err = errBytes.toString(StandardCharsets.UTF_8);
        return status;
    }

    @Test
    void aDirectoryWithoutSettingsForKafkasClientFallsBackToGrpc() {
        KafkaToolCommandLine line = new KafkaToolCommandLine(
                "kafka-configs.sh",
                Map.of("bootstrap-server", List.of(cluster.bootstrap())),
                List.of(),
                Map.of(),
                List.of());

        try (KafkaToolClients clients = new KafkaToolClients(
                line,
                Map.of("LOGRAFT_SECURITY", directory.toString()),
                CommandOutputStream.to(new ByteArrayOutputStream()))) {
            assertThat(clients.hasKafkaPort()).isFalse();
        }
    }

    @Test
    void topicsAreCreatedListedAndDescribed() {
        assertThat(run("kafka-topics.sh", "--create", "--topic", "orders", "--partitions", "2"))
                .isZero();
        assertThat(out).isEqualTo("Created topic orders.\n");
        assertThat(run("kafka-topics.sh", "--create", "--topic", "orders")).isEqualTo(1);
        assertThat(err).startsWith("error: TOPIC_ALREADY_EXISTS: ").hasLineCount(1);
        assertThat(run("kafka-topics.sh", "--create", "--if-not-exists", "--topic", "orders"))
                .isZero();
        assertThat(out).isEmpty();
        cluster.createTopic("a", 1);
        assertThat(run("kafka-topics.sh", "--list")).isZero();
        assertThat(out).isEqualTo("a\norders\n");
        assertThat(run("kafka-topics.sh", "--describe")).isZero();
        assertThat(out.lines()
                        .map(line -> line.replaceFirst("TopicId: [\\w-]{22}\t", "ID\t")
                                .replaceFirst("Configs: .*", "Configs")))
                .containsExactly(
                        "Topic: a\tID\tPartitionCount: 1\tReplicationFactor: 1\tConfigs",
                        "\tTopic: a\tPartition: 0\tLeader: 1\tReplicas: 1\tIsr: 1\tElr: \tLastKnownElr: ",
                        "Topic: orders\tID\tPartitionCount: 2\tReplicationFactor: 1\tConfigs",
                        "\tTopic: orders\tPartition: 0\tLeader: 1\tReplicas: 1\tIsr: 1\tElr: \tLastKnownElr: ",
                        "\tTopic: orders\tPartition: 1\tLeader: 1\tReplicas: 1\tIsr: 1\tElr: \tLastKnownElr: ");
        assertThat(run("kafka-topics.sh", "--describe", "--under-replicated-partitions"))
                .isZero();
        assertThat(out).isEmpty();
        assertThat(run("kafka-topics.sh", "--describe", "--topic", "none")).isEqualTo(1);
        assertThat(err).startsWith("error: UNKNOWN_TOPIC: ").hasLineCount(1);
        assertThat(run("kafka-topics.sh", "--delete", "--topic", "orders")).isZero();
        assertThat(out + err).isEmpty();
        assertThat(run("kafka-topics.sh", "--delete", "--topic", "orders", "--if-exists"))
                .isZero();
    }

    @Test
    void allSettingsOfATopicAreDescribedWithoutAKafkaListener() {
        cluster.createTopic("orders", 1);

        int status = run("kafka-configs.sh", "--topic", "orders", "--describe", "--all");

        assertThat(status).as(err).isZero();
        assertThat(out).startsWith("All configs for topic orders are:\n  log.dirs=");
    }

    @Test
    void settingsAreChanged() {
        cluster.createTopic("orders", 1);
        assertThat(run(
                        "kafka-configs.sh",
                        "--topic",
                        "orders",
                        "--alter",
                        "--add-config",
                        "retention.ms=1000,cleanup.policy=[compact,delete]"))
                .isZero();
        assertThat(out).isEqualTo("Completed updating config for topic orders.\n");
    }

    @Test
    void aTimeThatIsEasyToMisreadIsRepeatedInWords() {
        assertThat(run("kafka-topics.sh", "--create", "--topic", "orders", "--config", "retention.ms=6m"))
                .isZero();
        assertThat(err).isEqualTo("note: retention.ms=6m is 6 minutes\n");

        assertThat(run("kafka-configs.sh", "--topic", "orders", "--alter", "--add-config", "retention.ms=90061000"))
                .isZero();
        assertThat(err).isEqualTo("note: retention.ms=90061000 is 1 day 1 hour 1 minute 1 second\n");

        assertThat(run("kafka-get-offsets.sh", "--topic", "orders", "--time", "20260131120000"))
                .isEqualTo(1);
        assertThat(err).contains("may be a date");
    }

    @Test
    void recordsAreWrittenAndReadInTheFormatOfTheConsole() {
        cluster.createTopic("orders", 1);
        System.setIn(new ByteArrayInputStream("k1:größe\nk2:NULL\n".getBytes(StandardCharsets.UTF_8)));
        assertThat(run(
                        "kafka-console-producer.sh",
                        "--topic",
                        "orders",
                        "--property",
                        "parse.key=true",
                        "--property",
                        "key.separator=:",
                        "--property",
                        "null.marker=NULL"))
                .isZero();
        assertThat(out).isEmpty();
        try (Lograft client = Lograft.connect(cluster.bootstrap());
                Producer producer = client.producer()) {
            producer.send(ProducerRecord.of(
                                    "orders",
                                    null,
                                    ByteBuffer.allocate(8).putLong(42).array())
                            .withTimestamp(7)
                            .withHeader("h", "x".getBytes(StandardCharsets.UTF_8)))
                    .join();
        }
        assertThat(run("kafka-console-consumer.sh", "--topic", "orders", "--from-beginning", "--max-messages", "2"))
                .isZero();
        assertThat(out).isEqualTo("größe\nnull\n");
        assertThat(err).isEqualTo("Processed a total of 2 messages\n");
        assertThat(run(
                        "kafka-console-consumer.sh",
                        "--topic",
                        "orders",
                        "--offset",
                        "2",
                        "--partition",
                        "0",
                        "--timeout-ms",
                        "300",
                        "--value-deserializer",
                        "org.apache.kafka.common.serialization.LongDeserializer",
                        "--property",
                        "print.key=true",
                        "--property",
                        "print.timestamp=true",
                        "--property",
                        "print.offset=true",
                        "--property",
                        "print.partition=true",
                        "--property",
                        "print.headers=true"))
                .isZero();
        assertThat(out).isEqualTo("CreateTime:7\tPartition:0\tOffset:2\th:x\tnull\t42\n");
        assertThat(run(
                        "kafka-console-consumer.sh",
                        "--topic",
                        "orders",
                        "--from-beginning",
                        "--max-messages",
                        "1",
                        "--value-deserializer",
                        "LongDeserializer"))
                .isEqualTo(1);
        assertThat(err).contains("a record has 7 bytes where a long has 8");
    }

    @Test
    void offsetsStandInThreeFields() {
        CliCommandResult topic = CliCommandResult.onlyAsDocument(new TopicJson.Described(
                "orders",
                new TopicId(1, 2),
                false,
                new TreeMap<>(),
                List.of(
                        partition(0, Optional.of(3L), Optional.of(9L)),
                        partition(1, Optional.empty(), Optional.empty())),
                List.of(),
                Optional.empty()));
        assertThat(TopicsToolFormatter.offsets(
                        topic, Map.of("orders", number -> true), ClusterJson.Partition::highWatermark))
                .isEqualTo("orders:0:9\norders:1:\n");
        assertThat(TopicsToolFormatter.offsets(
                        topic, Map.of("orders", number -> number == 0), ClusterJson.Partition::logStart))
                .isEqualTo("orders:0:3\n");
    }

    @Test
    void groupsAreDescribedInKafkasColumns() {
        cluster.close();
        FakeGroupAdmin groups = new FakeGroupAdmin();
        cluster = groups.cluster(1);
        cluster.createTopic("orders", 1);
        groups.group("billing", "consumer", 1);
        groups.committed("billing", new TopicPartition("orders", 0), 0);
        assertThat(run("kafka-consumer-groups.sh", "--list")).isZero();
        assertThat(out).isEqualTo("billing\n");
        assertThat(run("kafka-consumer-groups.sh", "--list", "--state")).isZero();
        assertThat(out.lines())
                .containsExactly(
                        "GROUP                     STATE               ",
                        "billing                   Empty               ");
        assertThat(run("kafka-consumer-groups.sh", "--describe", "--group", "billing"))
                .isZero();
        assertThat(out).isEqualTo("""

                        GROUP           TOPIC           PARTITION  CURRENT-OFFSET  LOG-END-OFFSET  LAG             CONSUMER-ID     HOST            CLIENT-ID
                        billing         orders          0          0               0               0               -               -               -
                        """);
        assertThat(err).isEqualTo("\nConsumer group 'billing' has no active members.\n");
        assertThat(run(
                        "kafka-consumer-groups.sh",
                        "--reset-offsets",
                        "--group",
                        "billing",
                        "--all-topics",
                        "--to-latest",
                        "--execute"))
                .isZero();
        assertThat(out).isEqualTo("""

                        GROUP           TOPIC           PARTITION  NEW-OFFSET
                        billing         orders          0          0
                        """);
        assertThat(run("kafka-consumer-groups.sh", "--delete", "--group", "billing"))
                .isZero();
        assertThat(out).isEqualTo("Deletion of requested consumer groups ('billing') was successful.\n");
    }

    @Test
    void anExportedFileBringsBackTheOffsetsOfEveryGroup() throws IOException {
        cluster.close();
        FakeGroupAdmin groups = new FakeGroupAdmin();
        cluster = groups.cluster(1);
        cluster.createTopic("orders", 1);
        TopicPartition partition = new TopicPartition("orders", 0);
        System.setIn(new ByteArrayInputStream("a\nb\nc\n".getBytes(StandardCharsets.UTF_8)));
        assertThat(run("kafka-console-producer.sh", "--topic", "orders")).isZero();
        List<String> names =
                List.of("billing\r", "billing\\x0d", "a\nb,orders,0,0\n", " \"q\" ", "no\u00a0break", "-x");
        for (String name : names) {
            groups.group(name, "consumer", 1);
            groups.committed(name, partition, 1);
        }
        String[] export = {"--reset-offsets", "--all-groups", "--all-topics", "--to-current", "--export"};
        assertThat(run("kafka-consumer-groups.sh", export)).isZero();
        Path file = Files.writeString(directory.resolve("saved.csv"), out);
        names.forEach(name -> groups.committed(name, partition, 3));

        int status = run(
                "kafka-consumer-groups.sh",
                "--reset-offsets",
                "--all-groups",
                "--from-file",
                file.toString(),
                "--execute");

        assertThat(status).as(err).isZero();
        assertThat(names)
                .allSatisfy(name ->
                        assertThat(groups.committed(name, partition)).as(name).isEqualTo(1));
        assertThat(err.lines()).hasSameSizeAs(names).allMatch(line -> line.startsWith("to undo this: lograft "));
    }

    @Test
    void replicasAreMovedByKafkasFiles() throws IOException {
        cluster.close();
        FakeReplicas replicas = new FakeReplicas();
        cluster = replicas.cluster(3);
        replicas.hold();
        replicas.partition("orders", 0, 1, 2);
        String plan = "{\"version\":1,\"partitions\":[{\"topic\":\"orders\",\"partition\":0,\"replicas\":[1,3]}]}";
        String file = Files.writeString(directory.resolve("plan.json"), plan).toString();
        String topics = Files.writeString(
                        directory.resolve("topics.json"), "{\"version\":1,\"topics\":[{\"topic\":\"orders\"}]}")
                .toString();
        assertThat(run(
                        "kafka-reassign-partitions.sh",
                        "--generate",
                        "--topics-to-move-json-file",
                        topics,
                        "--broker-list",
                        "1,3"))
                .isZero();
        assertThat(out.lines().toList())
                .hasSize(5)
                .startsWith("Current partition replica assignment")
                .contains("Proposed partition reassignment configuration");
        assertThat(run("kafka-reassign-partitions.sh", "--reassignment-json-file", file, "--verify"))
                .isZero();
        assertThat(out)
                .isEqualTo(
                        "Status of partition reassignment:\nThere is no active reassignment of partition orders-0, but"
                                + " replica set is 1,2 rather than 1,3.\n");
        assertThat(run("kafka-reassign-partitions.sh", "--reassignment-json-file", file, "--execute"))
                .isZero();
        assertThat(out)
                .startsWith("Current partition replica assignment\n\n{\"version\":1,")
                .endsWith("rollback\nSuccessfully started partition reassignment for orders-0\n");
        assertThat(run("kafka-reassign-partitions.sh", "--list")).isZero();
        assertThat(out)
                .startsWith("Current partition reassignments:\norders-0: replicas: ")
                .contains("adding: 3.");
        assertThat(run("kafka-reassign-partitions.sh", "--reassignment-json-file", file, "--cancel"))
                .isZero();
        assertThat(out).isEqualTo("Successfully cancelled partition reassignment for: orders-0\n");
    }

    @Test
    void aRunningMoveKeepsItsThrottleIfNoneIsGiven() throws IOException {
        cluster.close();
        FakeReplicas replicas = new FakeReplicas();
        cluster = replicas.cluster(3);
        replicas.hold();
        replicas.partition("orders", 0, 1, 2);
        replicas.partition("orders", 1, 1, 2);
        String tool = "kafka-reassign-partitions.sh";
        String plan = "{\"version\":1,\"partitions\":[" + moveOf(0);
        String one =
                Files.writeString(directory.resolve("one.json"), plan + "]}").toString();
        String both = Files.writeString(directory.resolve("both.json"), plan + "," + moveOf(1) + "]}")
                .toString();

        assertThat(run(tool, "--reassignment-json-file", one, "--execute", "--throttle", "77"))
                .isZero();
        assertThat(run(tool, "--reassignment-json-file", both, "--execute", "--additional"))
                .isZero();

        List<String> begun = replicas.requests().stream()
                .filter(request -> !request.getValidateOnly())
                .map(request -> request.getTargets(0).getPartition() + " at " + request.getThrottleBytesPerSecond())
                .toList();
        assertThat(begun).containsExactly("0 at 77", "0 at 77", "1 at 0");
    }

    private static String moveOf(int partition) {
        return "{\"topic\":\"orders\",\"partition\":" + partition + ",\"replicas\":[1,3]}";
    }

    @Test
    void settingsAreReadAsEditorsSaveThem() throws IOException {
        cluster.createTopic("orders", 1);
        Path file = directory.resolve("client.properties");
        for (byte[] content : List.of(
                new byte[0],
                "\ufeffsecurity.protocol = plaintext \r\n\r\n".getBytes(StandardCharsets.UTF_8),
                "# Zürich\ngroup.id: app".getBytes(StandardCharsets.UTF_8))) {
            Files.write(file, content);
            assertThat(run("kafka-topics.sh", "--list", "--command-config", file.toString()))
                    .isZero();
            assertThat(out + err).isEqualTo("orders\n");
        }
        Files.writeString(file, "security.protocol=SASL_PLAINTEXT");
        assertThat(run("kafka-topics.sh", "--list", "--command-config", file.toString()))
                .isOne();
        assertThat(err).contains("sasl.mechanism is GSSAPI, and sasl.jaas.config is missing");
    }

    @Test
    void aToolSaysWhatItTakes() {
        assertThat(run("kafka-get-offsets.sh", "--help")).isZero();
        assertThat(out)
                .isEqualTo(
                        "kafka-get-offsets.sh takes --bootstrap-server, --command-config, --exclude-internal-topics, --help, --partitions,"
                                + " --time, --topic, --topic-partitions, --zookeeper\n");
        assertThat(run("kafka-topics.sh", "--version")).isZero();
        assertThat(out).startsWith("lograft ");
    }

    @Test
    void aNameThatBeginsWithADashIsNoOption() {
        cluster.createTopic("-h", 1);
        cluster.createTopic("orders", 1);

        assertThat(run("kafka-topics.sh", "--describe")).isZero();
        assertThat(out).contains("Topic: -h\tTopicId", "Topic: orders\tTopicId");
        assertThat(run("kafka-get-offsets.sh")).isZero();
        assertThat(out).contains("-h:0:", "orders:0:");
        assertThat(run("kafka-topics.sh", "--create", "--topic", "-events", "--partitions", "2"))
                .isZero();
        assertThat(run("kafka-topics.sh", "--delete", "--topic", "-h")).isZero();
        assertThat(run("kafka-topics.sh", "--list")).isZero();
        assertThat(out).isEqualTo("-events\norders\n");
    }

    @Test
    void aFailurePrintsOneLineAndExitsWithOne() {
        assertThat(run("kafka-topics.sh", "--lst")).isEqualTo(1);
        assertThat(err)
                .startsWith("error: USAGE: --lst is not an option of kafka-topics.sh")
                .hasLineCount(1);
        assertThat(run("kafka-topics.sh", "--describe", "--topic", "x.*")).isEqualTo(1);
        assertThat(err).isEqualTo("error: USAGE: no topic matches 'x.*'\n");
    }

    private static ClusterJson.Partition partition(int number, Optional<Long> start, Optional<Long> end) {
        Optional<Long> none = Optional.empty();
        List<Integer> one = List.of(1);
        return new ClusterJson.Partition(
                number,
                1,
                0,
                0,
                one,
                one,
                List.of(),
                List.of(),
                start,
                end,
                end,
                end,
                none,
                none,
                Optional.empty(),
                "ok",
                Optional.empty());
    }
}
