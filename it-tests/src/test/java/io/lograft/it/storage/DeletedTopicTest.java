package io.lograft.it.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.client.Lograft;
import io.lograft.client.Producer;
import io.lograft.client.ProducerRecord;
import io.lograft.client.TransactionalProducer;
import io.lograft.it.fixtures.ClusterProcesses;
import io.lograft.it.fixtures.Curl;
import io.lograft.it.fixtures.Eventually;
import io.lograft.it.fixtures.Operator;
import io.lograft.it.remote.S3Program;
import io.lograft.it.remote.S3Server;
import io.lograft.metadata.command.MetadataVersion;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Topics are deleted and restored, also while their store is down, and lose no record. */
@Tag("storage")
class DeletedTopicTest {
    private static final String TIERED = " -p 1 -r 2 -c remote.storage.enable=true";
    private static final List<String> RECORDS =
            IntStream.range(0, 500).mapToObj(Integer::toString).toList();

    @RegisterExtension
    final ClusterProcesses brokers = new ClusterProcesses(3).withKafka().withRest();

    @RegisterExtension
    final S3Server store = new S3Server(S3Program.S3PROXY);

    private final Operator operator = new Operator(brokers);

    @Test
    @Tag("long")
    void itsLogsWaitForTheStoreUnlessItIsRestoredOrPurged(@TempDir Path directory) throws IOException {
        store.start(directory);
        brokers.start(
                directory,
                store.settings(
                        "offsets.topic.num.partitions=1",
                        "transaction.state.log.num.partitions=1",
                        "offsets.topic.replication.factor=2",
                        "transaction.state.log.replication.factor=2"));
        operator.sees("cluster describe", "metadata version " + MetadataVersion.LATEST);
        operator.runs("topic create orders" + TIERED);
        operator.runs("topic create scratch" + TIERED);
        store.kill();
        operator.pipes(String.join("\n", RECORDS.subList(0, 499)), "produce orders");
        operator.pipes("unwanted", "produce scratch");
        operator.runs("group reset-offsets billing --topic orders:0 --to-offset 450");

        deleteWithinATransaction();
        operator.runs("topic create orders -p 1 -r 3");
        operator.pipes("new", "produce orders");
        assertThat(operator.runs("storage status")).contains("the logs of the deleted topic orders stay");
        assertThat(operator.runs("topic list")).doesNotContain("deleted");
        assertThat(operator.runs("topic restore orders --as before")).contains("all records are back");
        assertIsWhole("before");
        assertThat(operator.runs("consume orders --from-beginning --until-end").lines())
                .containsExactly("new");

        operator.runs("topic delete scratch");
        operator.runs("topic purge scratch");
        awaitNoLogs("scratch");
        assertThat(operator.tries("topic restore scratch").err()).contains("it was purged");

        operator.runs("topic delete orders");
        operator.runs("topic delete before");
        int holder = brokers.ids().stream()
                .filter(id -> hasLogs(id, "before"))
                .findFirst()
                .orElseThrow();
        operator.runs("broker decommission " + holder);
        assertThat(operator.runs("storage status"))
                .contains("before stay on")
                .doesNotContainPattern("stay on broker [0-9, ]*" + holder);
        store.restart();
        awaitNoLogs("before");
        assertThat(operator.runs("topic restore before")).contains("all records are back");
        assertIsWhole("before");
    }

    @Test
    void runningProducersContinueAfterEachKindOfRestore(@TempDir Path directory) throws Exception {
        Path bucket = Files.createDirectory(directory.resolve("bucket"));
        brokers.start(directory, "remote.storage.url=file://" + bucket, "auto.create.topics.enable=false");
        operator.sees("cluster describe", "metadata version " + MetadataVersion.LATEST);
        operator.runs("topic create first" + TIERED);
        try (Lograft cluster = Lograft.connect(brokers.bootstrap());
                RunningProducers producers = new RunningProducers(brokers, cluster)) {
            producers.writeTo("first");

            operator.runs("topic delete first");
            awaitNoLogs("first");
            operator.runs("topic restore first");
            producers.writeTo("first");

            operator.runs("topic delete first");
            awaitNoLogs("first");
            operator.runs("topic restore first --as second");
            producers.writeTo("second");

            // Without its store, the topic keeps its replicas.
            Path away = Files.move(bucket, directory.resolve("away"));
            producers.writeTo("second");
            operator.runs("topic delete second");
            operator.runs("topic restore second --as third");
            Files.move(away, bucket);
            producers.writeTo("third");

            assertThat(operator.runs("consume third --from-beginning --until-end")
                            .lines())
                    .isEqualTo(producers.written);
        }
    }

    /** One producer of each protocol. */
    private static final class RunningProducers implements AutoCloseable {
        private final List<String> written = new ArrayList<>();
        private final Curl http;
        private final Producer sdk;
        private final KafkaProducer<String, String> kafka;

        RunningProducers(ClusterProcesses brokers, Lograft cluster) {
            http = Curl.at(brokers, 1);
            sdk = cluster.producer();
            // Kafka's client cannot have one topic id under two names, so it has to forget the former name first.
            kafka = new KafkaProducer<>(
                    Map.of("bootstrap.servers", brokers.kafkaBootstrap(), "metadata.max.age.ms", 500),
                    new StringSerializer(),
                    new StringSerializer());
        }

        void writeTo(String topic) throws Exception {
            for (int round = 0; round < 2; round++) {
                kafka.send(new org.apache.kafka.clients.producer.ProducerRecord<>(topic, next()))
                        .get();
                sdk.send(ProducerRecord.of(topic, next())).join();
                http.post("/topics/" + topic + "/records", next()).assertIs(200);
            }
        }

        private String next() {
            written.add("record " + written.size());
            return written.getLast();
        }

        @Override
        public void close() {
            sdk.close();
            kafka.close();
        }
    }

    private void deleteWithinATransaction() {
        try (Lograft cluster = Lograft.connect(brokers.bootstrap());
                TransactionalProducer producer = cluster.transactionalProducer("last")) {
            producer.begin();
            producer.send(ProducerRecord.of("orders", RECORDS.getLast())).join();
            operator.runs("topic delete orders");
            producer.commit();
        }
    }

    private void assertIsWhole(String topic) {
        assertThat(operator.runs("consume " + topic + " --from-beginning --until-end")
                        .lines())
                .isEqualTo(RECORDS);
        operator.sees("group describe billing", topic + " +0 +450 ");
    }

    private boolean hasLogs(int broker, String topic) {
        return Stream.of(brokers.logDirectory(broker).toFile().list()).anyMatch(name -> name.startsWith(topic));
    }

    private void awaitNoLogs(String topic) {
        Eventually.holds(
                Operator.WAIT,
                "the logs of " + topic + " are gone",
                () -> brokers.ids().stream().noneMatch(id -> hasLogs(id, topic)));
    }
}
