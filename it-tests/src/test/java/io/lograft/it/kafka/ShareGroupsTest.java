package io.lograft.it.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lograft.cli.CommandOutputStream;
import io.lograft.cli.kafka.KafkaTools;
import io.lograft.it.fixtures.ClusterProcesses;
import io.lograft.it.fixtures.Eventually;
import io.lograft.it.fixtures.Shell;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Kafka's share consumer and its tools on one broker, which all tests share. Each has a topic and a group of one name. */
@Tag("kafka")
class ShareGroupsTest {
    private static final Duration POLL = Duration.ofMillis(100);
    private static final Duration LONG = Duration.ofSeconds(60);
    private static final ClusterProcesses BROKER = new ClusterProcesses(1).withKafka();

    private static Admin admin;
    private static KafkaProducer<String, String> producer;

    @RegisterExtension
    final AfterEachCallback outputOfAFailure = test -> test.getExecutionException()
            .ifPresent(failure -> System.out.println("The broker said:\n" + BROKER.tail(1)));

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        BROKER.start(
                directory,
                "offsets.topic.num.partitions=1",
                "share.coordinator.state.topic.num.partitions=1",
                "group.share.record.lock.duration.ms=600000");
        Map<String, Object> settings = Map.of("bootstrap.servers", BROKER.kafkaBootstrap());
        admin = Admin.create(settings);
        producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
    }

    @AfterAll
    static void stop() {
        try {
            if (producer != null) {
                producer.close(Duration.ZERO);
                admin.close(Duration.ZERO);
            }
        } finally {
            BROKER.end();
        }
    }

    @Test
    void aKeyWaitsForItsFirstRecordWhileOtherKeysAreDelivered() throws Exception {
        queue("ordered", Map.of("share.order", "key"));
        write("ordered", "a1");

        try (var other = consumer("ordered")) {
            try (var slow = consumer("ordered")) {
                assertThat(next(slow).value()).isEqualTo("a1");
                write("ordered", "a2", "b1", "a3", "b2");
                assertThat(accept(other, 2)).containsExactly("b1", "b2");
            }

            assertThat(accept(other, 3)).containsExactly("a1", "a2", "a3");
        }
    }

    @Test
    void aRecordThatRunsOutOfAttemptsBecomesADeadLetter() throws Exception {
        admin.createTopics(List.of(new NewTopic("dlq.failing", 1, (short) 1)
                        .configs(Map.of("errors.deadletterqueue.group.enable", "true"))))
                .all()
                .get();
        queue("failing", Map.of("share.delivery.count.limit", "2", "errors.deadletterqueue.topic.name", "dlq.failing"));
        write("failing", "a1");

        try (var consumer = consumer("failing")) {
            for (short attempt = 1; attempt <= 2; attempt++) {
                ConsumerRecord<String, String> record = next(consumer);
                assertThat(record.deliveryCount()).contains(attempt);
                settle(consumer, record, AcknowledgeType.RELEASE);
            }

            settings("undertaker", Map.of());
            assertThat(tool("kafka-console-share-consumer.sh --topic dlq.failing --group undertaker --max-messages 1"
                            + " --timeout-ms 60000 --property print.key=true --property print.headers=true"
                            + " --property print.delivery=true"))
                    .startsWith("Delivery:1\t")
                    .contains("__dlq.errors.group:failing", "__dlq.errors.delivery.count:2")
                    .endsWith("\ta\ta1\n");
        }
    }

    @Test
    void aRenewedRecordStaysWithItsConsumerAndTheLimitOfRecordsIsStrict() throws Exception {
        queue("renewed", Map.of());
        write("renewed", "a1", "a2");

        try (var consumer = consumer("renewed")) {
            settle(consumer, next(consumer), AcknowledgeType.RENEW);

            ConsumerRecord<String, String> again = next(consumer);
            assertThat(again.value()).isEqualTo("a1");
            assertThat(again.deliveryCount()).contains((short) 1);
            settle(consumer, again, AcknowledgeType.ACCEPT);
            assertThat(accept(consumer, 1)).containsExactly("a2");
        }
    }

    @Test
    void theToolsShowResetAndDeleteAGroup() throws Exception {
        queue("tools", Map.of());
        write("tools", "a1", "a2", "a3");
        String groups = "kafka-share-groups.sh --group tools ";
        String consume =
                "kafka-console-share-consumer.sh --topic tools --group tools --timeout-ms 60000 --max-messages ";

        assertThat(tool(consume + 1)).isEqualTo("a1\n");
        assertThat(tool("kafka-share-groups.sh --list --state")).containsPattern("tools +Empty");
        assertThat(tool(groups + "--describe")).containsPattern("START-OFFSET +LAG\ntools +tools +0 +1 +2\n");
        assertThat(runTool(groups + "--describe").err()).contains("\nShare group 'tools' has no active members.\n");
        assertThat(tool("kafka-consumer-groups.sh --list")).doesNotContain("tools");

        assertThat(tool(groups + "--reset-offsets --all-topics --to-earliest --export"))
                .isEqualTo("tools,0,0\n");
        assertThat(tool(groups + "--reset-offsets --topic tools:0 --to-offset 2 --execute"))
                .containsPattern("tools +0 +2\n");
        try (var member = consumer("tools")) {
            assertThat(accept(member, 1)).containsExactly("a3");
            assertThat(tool(groups + "--describe --members")).containsPattern(" 1 +tools:0\n");
            assertThat(tool(groups + "--describe --state --verbose")).contains("GROUP-EPOCH", "Stable");
            assertThatThrownBy(() -> tool(groups + "--delete")).hasMessageContaining("NON_EMPTY_GROUP");
        }

        assertThat(tool(groups + "--delete-offsets --topic tools")).containsPattern("tools +Successful");
        assertThat(tool(groups + "--describe")).contains("no offset information");
        assertThat(tool(consume + 1)).isEqualTo("a1\n");
        assertThat(tool(groups + "--delete")).contains("was successful");
        assertThat(tool(consume + 2)).as("the state went with the group").isEqualTo("a1\na2\n");
    }

    private static void queue(String name, Map<String, String> settings) throws Exception {
        admin.createTopics(List.of(new NewTopic(name, 1, (short) 1))).all().get();
        settings(name, settings);
    }

    private static void settings(String group, Map<String, String> own) throws Exception {
        Map<String, String> settings = new HashMap<>(own);
        settings.put("share.auto.offset.reset", "earliest");
        admin.incrementalAlterConfigs(Map.of(
                        new ConfigResource(ConfigResource.Type.GROUP, group),
                        settings.entrySet().stream()
                                .map(one -> new AlterConfigOp(
                                        new ConfigEntry(one.getKey(), one.getValue()), AlterConfigOp.OpType.SET))
                                .toList()))
                .all()
                .get();
    }

    /** The key of each value is its first letter. */
    private static void write(String topic, String... values) throws Exception {
        var sent = Stream.of(values)
                .map(value -> producer.send(new ProducerRecord<>(topic, value.substring(0, 1), value)))
                .toList();
        for (var record : sent) {
            record.get();
        }
    }

    /** Gets one record at a time. */
    private static KafkaShareConsumer<String, String> consumer(String name) {
        var consumer = new KafkaShareConsumer<>(
                Map.<String, Object>of(
                        "bootstrap.servers", BROKER.kafkaBootstrap(),
                        "group.id", name,
                        "share.acknowledgement.mode", "explicit",
                        "share.acquire.mode", "record_limit",
                        "max.poll.records", "1",
                        "fetch.max.wait.ms", "100"),
                new StringDeserializer(),
                new StringDeserializer());
        consumer.subscribe(List.of(name));
        return consumer;
    }

    private static ConsumerRecord<String, String> next(KafkaShareConsumer<String, String> consumer) {
        List<ConsumerRecord<String, String>> records = new ArrayList<>();
        Eventually.holds(LONG, "a record arrives", () -> {
            consumer.poll(POLL).forEach(records::add);
            return !records.isEmpty();
        });
        assertThat(records).hasSize(1);
        return records.getFirst();
    }

    private static void settle(
            KafkaShareConsumer<String, String> consumer, ConsumerRecord<String, String> record, AcknowledgeType type) {
        consumer.acknowledge(record, type);
        assertThat(consumer.commitSync().values()).containsExactly(Optional.empty());
    }

    private static List<String> accept(KafkaShareConsumer<String, String> consumer, int count) {
        List<String> values = new ArrayList<>();
        while (values.size() < count) {
            ConsumerRecord<String, String> record = next(consumer);
            settle(consumer, record, AcknowledgeType.ACCEPT);
            values.add(record.value());
        }
        return values;
    }

    private static String tool(String line) {
        return runTool(line).orFail();
    }

    private static Shell.Result runTool(String line) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        int status = KafkaTools.run(
                List.of((line + " --bootstrap-server " + BROKER.kafkaBootstrap()).split(" ", -1)),
                Map.of(),
                CommandOutputStream.to(out),
                new PrintStream(err, true, StandardCharsets.UTF_8));
        return new Shell.Result(status, out.toString(StandardCharsets.UTF_8), err.toString(StandardCharsets.UTF_8));
    }
}
