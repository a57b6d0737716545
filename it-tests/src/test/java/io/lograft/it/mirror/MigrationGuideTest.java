package io.lograft.it.mirror;

import static io.lograft.it.mirror.MirrorChecks.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lograft.client.Credentials;
import io.lograft.client.Lograft;
import io.lograft.client.LograftOptions;
import io.lograft.it.fixtures.ClusterProcesses;
import io.lograft.it.fixtures.Eventually;
import io.lograft.it.fixtures.Operator;
import io.lograft.it.fixtures.Shell;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs every command of the migration guide as it is printed, from a Kafka with ACLs to a secure cluster. A whole round of
 * the mirror passes between any two of them.
 */
@Tag("kafka")
@Tag("long")
class MigrationGuideTest {
    private static final Path GUIDE = Shell.ROOT.resolve("docs/mirrors/from-kafka.md");
    private static final String OF_KAFKA =
            "kafka-acls.sh --bootstrap-server kafka-1:9093 --command-config admin.properties ";
    private static final String LOGINS = "org.apache.kafka.common.security.plain.PlainLoginModule required"
            + " user_mirror=\"%1$s\" user_shop=\"%1$s\" user_billing=\"%1$s\";".formatted(RealKafka.PASSWORD);

    @RegisterExtension
    final ClusterProcesses broker = new ClusterProcesses(1).withKafka();

    @TempDir
    Path directory;

    private final Deque<String> guide = new ArrayDeque<>();
    private RealKafka kafka;
    private Operator admin;

    @BeforeEach
    void startBothClusters() throws Exception {
        kafka = new RealKafka(
                directory.resolve("kafka"),
                "allow.everyone.if.no.acl.found=false",
                "listener.name.sasl_ssl.plain.sasl.jaas.config=" + LOGINS,
                "share.coordinator.state.topic.replication.factor=1",
                "share.coordinator.state.topic.min.isr=1",
                "share.coordinator.state.topic.num.partitions=1");
        Path files = Files.createDirectory(directory.resolve("files"));
        Files.writeString(files.resolve("old.properties"), kafka.clientProperties(RealKafka.PASSWORD));
        Files.writeString(directory.resolve("kafka_server_jaas.conf"), "KafkaServer {\n" + LOGINS + "\n};\n");
        broker.startSome(List.of(), directory.resolve("broker"), MirrorChecks.SETTINGS);
        broker.configure(
                1,
                "security.dir=" + directory.resolve("security"),
                "mirror.config.dir=" + files,
                "share.coordinator.state.topic.num.partitions=1");
        admin = new Operator(broker, directory.resolve("security").toString());
        admin.runs("security init");
        broker.launch(broker.ids());
        kafka.start();
        broker.awaitReady(broker.ids());
        String text = Files.readString(GUIDE);
        Pattern.compile("(?ms)^```sh\n(.*?)^```")
                .matcher(text)
                .results()
                .flatMap(block -> block.group(1).lines())
                .forEach(guide::add);
    }

    @AfterEach
    void stopKafka() {
        if (kafka != null) {
            kafka.close();
        }
    }

    @Test
    void allClientsContinueAndTheMoveEndsWithoutAProblem() throws Exception {
        prepareKafka();
        write(inKafka("shop"), "first");
        assertThat(read(inKafka("billing"))).containsExactly("first");
        assertThat(work(inKafka("billing"), "mailer")).containsExactly("first");

        followUpTo("mirror check");
        followTheFirstCheck();
        write(inKafka("shop"), "second");
        followUpTo("mirror alter");
        assertThat(read(inLograft("billing"))).containsExactly("second");
        assertThat(work(inLograft("billing"), "mailer")).endsWith("second");
        assertThat(work(inKafka("billing"), "printer")).containsExactly("first", "second");
        String rest = followUpTo("nothing");

        assertThat(rest)
                .contains("have committed here, and continue where they are: billing, mailer")
                .doesNotContain("problem", "NOT ");
        assertThatThrownBy(() -> write(inKafka("shop"), "forgotten")).hasCauseInstanceOf(AuthorizationException.class);
        write(inLograft("shop"), "third");
        assertThat(read(inLograft("billing"))).containsExactly("third");
        assertThat(work(inLograft("billing"), "mailer")).containsExactly("third");
        assertThat(work(inLograft("billing"), "printer"))
                .as("it has moved after the promotion")
                .containsExactly("third");
    }

    private void prepareKafka() throws Exception {
        try (Admin ofKafka = Admin.create(Map.of("bootstrap.servers", kafka.address()))) {
            ofKafka.createTopics(List.of(
                            new NewTopic("orders", 1, (short) 1), new NewTopic("__heartbeat.shop", 1, (short) 1)))
                    .all()
                    .get();
            var fromStart = List.of(new AlterConfigOp(
                    new ConfigEntry("share.auto.offset.reset", "earliest"), AlterConfigOp.OpType.SET));
            ofKafka.incrementalAlterConfigs(Map.of(
                            new ConfigResource(ConfigResource.Type.GROUP, "mailer"), fromStart,
                            new ConfigResource(ConfigResource.Type.GROUP, "printer"), fromStart))
                    .all()
                    .get();
        }
        kafka.alterAcls("--add --allow-principal User:shop --producer --topic orders");
        kafka.alterAcls(
                "--add --allow-principal User:billing --consumer --topic orders --group billing --group mailer --group printer");
    }

    /** Kafka keeps its records for longer than the default, and has a topic that the mirror overlooks. */
    private void followTheFirstCheck() throws Exception {
        Shell.Result check = admin.tries(typed(guide.remove()));
        assertThat(check.status()).as(check.out() + check.err()).isEqualTo(3);
        List<String> cures = Pattern.compile("-> run:? \"?lograft ([^\"\n]+)")
                .matcher(check.out())
                .results()
                .map(found -> found.group(1).replace("'", ""))
                .toList();
        assertThat(cures)
                .as(check.out())
                .anyMatch(cure -> cure.contains("__heartbeat"))
                .anyMatch(cure -> cure.contains("log.retention.ms"));
        cures.forEach(cure -> admin.runs(cure));
        awaitRound();
    }

    /** Returns what the commands have printed. */
    private String followUpTo(String command) throws Exception {
        StringBuilder printed = new StringBuilder();
        while (!guide.isEmpty() && !typed(guide.peek()).startsWith(command)) {
            String line = guide.remove();
            if (line.startsWith(OF_KAFKA)) {
                kafka.alterAcls(line.substring(OF_KAFKA.length()));
            } else {
                printed.append(admin.runs(typed(line)));
            }
            awaitRound();
        }
        return printed.toString();
    }

    private String typed(String line) {
        return line.replace("bin/lograft ", "")
                .replace("kafka-1:9093", kafka.secureAddress())
                .replace(
                        "kafka_server_jaas.conf",
                        directory.resolve("kafka_server_jaas.conf").toString());
    }

    /** The mirror's offsets are read after its ACLs and topics have had their turn, so they tell when it has made a round. */
    private void awaitRound() {
        long startNs = System.nanoTime();
        try (Lograft cluster =
                Lograft.connect(LograftOptions.of(broker.bootstrap()), Credentials.of(directory.resolve("security")))) {
            Eventually.holds(
                    PATIENCE,
                    "the mirror makes a round",
                    () -> cluster.admin().mirrors().list().stream()
                            .filter(mirror -> mirror.state().equals("running"))
                            .allMatch(mirror -> mirror.offsetsAge()
                                    .filter(age -> Duration.ofNanos(System.nanoTime() - startNs)
                                                    .minus(age)
                                                    .toSeconds()
                                            >= 2)
                                    .isPresent()));
        }
    }

    private Map<String, Object> inKafka(String user) throws IOException {
        Properties file = new Properties();
        file.load(new StringReader(kafka.clientProperties(user, RealKafka.PASSWORD)));
        return file.stringPropertyNames().stream().collect(Collectors.toMap(key -> key, file::getProperty));
    }

    /** The same login, with another address and another CA. */
    private Map<String, Object> inLograft(String user) throws IOException {
        Map<String, Object> settings = new HashMap<>(inKafka(user));
        settings.remove("ssl.truststore.password");
        settings.putAll(Map.of(
                "bootstrap.servers",
                broker.kafkaBootstrap(),
                "ssl.truststore.type",
                "PEM",
                "ssl.truststore.location",
                directory.resolve("security/ca.crt").toString()));
        return settings;
    }

    private static void write(Map<String, Object> settings, String value) throws Exception {
        try (KafkaProducer<String, String> producer =
                MirrorChecks.producer((String) settings.get("bootstrap.servers"), settings)) {
            producer.send(new ProducerRecord<>("orders", value)).get();
        }
    }

    private static List<String> read(Map<String, Object> settings) {
        Map<String, Object> all = new HashMap<>(settings);
        all.putAll(Map.of("group.id", "billing", "auto.offset.reset", "earliest"));
        try (KafkaConsumer<String, String> consumer =
                MirrorChecks.consumer((String) settings.get("bootstrap.servers"), all)) {
            consumer.assign(List.of(new TopicPartition("orders", 0)));
            List<String> values = MirrorChecks.rest(consumer).stream()
                    .map(MirrorChecks.Seen::value)
                    .toList();
            consumer.commitSync();
            return values;
        }
    }

    private static List<String> work(Map<String, Object> settings, String group) {
        Map<String, Object> all = new HashMap<>(settings);
        all.put("group.id", group);
        List<String> values = new ArrayList<>();
        try (var worker = new KafkaShareConsumer<>(all, new StringDeserializer(), new StringDeserializer())) {
            worker.subscribe(List.of("orders"));
            Eventually.holds(PATIENCE, "the worker gets a job", () -> {
                worker.poll(Duration.ofMillis(200)).forEach(job -> values.add(job.value()));
                return !values.isEmpty();
            });
            assertThat(worker.commitSync().values()).allMatch(Optional::isEmpty);
        }
        return values;
    }
}
