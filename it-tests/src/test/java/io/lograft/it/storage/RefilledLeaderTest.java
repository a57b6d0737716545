package io.lograft.it.storage;

import static io.lograft.it.fixtures.Operator.WAIT;
import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.client.Consumer;
import io.lograft.client.ConsumerOptions;
import io.lograft.client.Lograft;
import io.lograft.client.Producer;
import io.lograft.client.ProducerRecord;
import io.lograft.client.TopicDescription;
import io.lograft.client.TransactionalProducer;
import io.lograft.it.fixtures.ClusterProcesses;
import io.lograft.it.fixtures.Eventually;
import io.lograft.it.fixtures.Operator;
import io.lograft.model.TopicPartition;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** A replica that has started over inside an aborted transaction leads a tiered partition, and uploads the rest of it. */
@Tag("storage")
@Tag("long")
class RefilledLeaderTest {
    private static final TopicPartition EVENTS = new TopicPartition("events", 0);
    private static final int REFILLED = 2;

    @RegisterExtension
    final ClusterProcesses brokers = new ClusterProcesses(3).withKafka();

    private final List<String> committed = new ArrayList<>();
    private Lograft cluster;
    private Producer plain;

    @Test
    void noReaderOfCommittedRecordsGetsAnAbortedOne(@TempDir Path directory) throws Exception {
        brokers.start(
                directory,
                "remote.storage.url=file://" + Files.createDirectories(directory.resolve("bucket")),
                "log.segment.bytes=1024",
                "log.retention.check.interval.ms=200",
                "min.insync.replicas=1",
                "transaction.state.log.num.partitions=1");
        createTopic();
        try (Lograft connected = Lograft.connect(brokers.bootstrap());
                Producer producer = connected.producer()) {
            cluster = connected;
            plain = producer;
            writeHistory();

            // The first reader fills the cache, so that the later ones get the chunks of several objects at once.
            assertThat(readWithKafkasConsumer()).isEqualTo(committed);
            assertThat(readWithTheSdk()).isEqualTo(committed);
            assertThat(readWithKafkasConsumer()).isEqualTo(committed);
        }
    }

    private void createTopic() throws Exception {
        try (Admin kafka = Admin.create(Map.of("bootstrap.servers", brokers.kafkaBootstrap()))) {
            NewTopic topic = new NewTopic(EVENTS.topic(), Map.of(0, List.of(1, REFILLED)));
            Map<String, String> settings = new HashMap<>(TieredHistory.TIERED);
            settings.put("local.retention.bytes", "4000");
            kafka.createTopics(List.of(topic.configs(settings))).all().get();
        }
    }

    private void writeHistory() throws IOException {
        Eventually.holds(WAIT, "the coordinator of transactions is ready", () -> {
            cluster.transactionalProducer("first").close();
            return true;
        });
        try (TransactionalProducer first = cluster.transactionalProducer("first");
                TransactionalProducer second = cluster.transactionalProducer("second")) {
            first.begin();
            long firstOffset = writeAborted(first);
            for (int i = 0; i < 30; i++) {
                writeCommitted(1);
                writeAborted(first);
            }
            // The second transaction holds the uploads back, just before the marker of the first.
            second.begin();
            long heldAt = writeAborted(second);
            first.abort();
            Eventually.holds(
                    WAIT,
                    () -> "the local log begins inside the aborted transaction: " + remote(),
                    () -> remote().end() == heldAt && remote().localStart() > firstOffset + 10);

            letARefilledReplicaLead();
            second.abort();
        }
        writeCommitted(10);
        long afterMarkers = partition().log().orElseThrow().highWatermark();
        writeCommitted(40);
        Eventually.holds(
                WAIT, () -> "the markers have left the disks: " + remote(), () -> remote().localStart() > afterMarkers);
    }

    private void letARefilledReplicaLead() throws IOException {
        Operator operator = new Operator(brokers);
        brokers.kill(List.of(REFILLED));
        brokers.wipeLogs(REFILLED);
        brokers.restart(List.of(REFILLED));
        operator.awaitsHealth();
        operator.runs("broker drain 1");
        Eventually.holds(WAIT, "the refilled replica leads", () -> partition().leader() == REFILLED);
    }

    private static long writeAborted(TransactionalProducer producer) {
        return producer.send(ProducerRecord.of(EVENTS.topic(), "aborted"))
                .join()
                .offset();
    }

    private void writeCommitted(int count) {
        for (int i = 0; i < count; i++) {
            committed.add(TieredHistory.value(committed.size()));
            plain.send(ProducerRecord.of(EVENTS.topic(), committed.getLast())).join();
        }
    }

    private TopicDescription.Partition partition() {
        return cluster.admin().describeTopic(EVENTS.topic()).partitions().getFirst();
    }

    private TopicDescription.Remote remote() {
        return TieredHistory.remote(cluster, EVENTS.topic());
    }

    private List<String> readWithTheSdk() {
        try (Consumer consumer = cluster.consumer(ConsumerOptions.defaults())) {
            consumer.assign(EVENTS);
            consumer.seek(EVENTS, 0);
            return TieredHistory.take(committed.size(), () -> {
                List<String> values = new ArrayList<>();
                consumer.poll(Duration.ofMillis(100)).forEach(record -> values.add(record.valueText()));
                return values;
            });
        }
    }

    private List<String> readWithKafkasConsumer() {
        Map<String, Object> settings = Map.of(
                "bootstrap.servers",
                brokers.kafkaBootstrap(),
                "isolation.level",
                "read_committed",
                "auto.offset.reset",
                "earliest");
        try (KafkaConsumer<String, String> consumer =
                new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            consumer.assign(List.of(new org.apache.kafka.common.TopicPartition(EVENTS.topic(), 0)));
            return TieredHistory.take(committed.size(), () -> {
                List<String> values = new ArrayList<>();
                consumer.poll(Duration.ofMillis(100)).forEach(record -> values.add(record.value()));
                return values;
            });
        }
    }
}
