package io.lograft.it.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lograft.client.Lograft;
import io.lograft.client.ProducerRecord;
import io.lograft.client.TransactionalProducer;
import io.lograft.client.queue.Delivery;
import io.lograft.client.queue.QueueConsumer;
import io.lograft.client.queue.QueueOptions;
import io.lograft.it.fixtures.ClusterProcesses;
import io.lograft.it.fixtures.Curl;
import io.lograft.it.fixtures.Eventually;
import io.lograft.it.fixtures.Operator;
import io.lograft.it.kafka.ExampleClients;
import io.lograft.metadata.command.MetadataVersion;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.CooperativeStickyAssignor;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** One {@code topic restore} brings a deleted topic back while its clients run. */
@Tag("storage")
@Tag("long")
class UndeleteWithClientsTest {
    private static final String TIERED = " -p 1 -r 1 -c remote.storage.enable=true";

    /** Writes each line of its input, and answers with the error, or None. */
    private static final String WRITE_EACH_LINE = """
            import sys
            from confluent_kafka import Producer
            producer = Producer({"bootstrap.servers": sys.argv[1], "enable.idempotence": True, "message.timeout.ms": 60000})
            for line in sys.stdin:
                producer.produce("orders", line.strip(), on_delivery=lambda error, record: print(error, flush=True))
                producer.flush()
            """;

    @RegisterExtension
    final ClusterProcesses brokers = new ClusterProcesses(1).withKafka().withRest();

    private final Operator operator = new Operator(brokers);

    @BeforeEach
    void start(@TempDir Path directory) throws IOException {
        brokers.start(
                directory,
                "remote.storage.url=file://" + Files.createDirectory(directory.resolve("bucket")),
                "group.initial.rebalance.delay.ms=0",
                "offsets.topic.num.partitions=1",
                "transaction.state.log.num.partitions=1",
                "share.coordinator.state.topic.num.partitions=1");
        operator.sees("cluster describe", "metadata version " + MetadataVersion.LATEST);
    }

    @Test
    void kafkasClientsWaitForTheRestoreAndContinueInOrder() throws Exception {
        operator.runs("topic create orders" + TIERED);
        try (KafkaProducer<String, String> producer = producer();
                Members members = new Members(brokers)) {
            List<String> all = new ArrayList<>(write(producer, "orders", "read", 10));
            members.awaitAll(all);
            members.commit();

            all.addAll(write(producer, "orders", "unread", 10));
            operator.runs("topic delete orders");
            Future<?> waiting =
                    producer.send(new org.apache.kafka.clients.producer.ProducerRecord<>("orders", "waits"));
            members.pollUntil("the creation is refused", () -> brokers.said(1).contains("topic purge orders"));
            assertThat(operator.runs("topic restore orders")).contains("all records are back");
            waiting.get();
            all.add("waits");
            all.addAll(write(producer, "orders", "after", 10));

            members.awaitAll(all);
            assertThat(read("orders")).isEqualTo(all);
        }

        operator.runs("topic delete orders");
        operator.runs("topic purge orders");
        try (KafkaProducer<String, String> producer = producer()) {
            List<String> fresh = write(producer, "orders", "fresh", 1);
            assertThat(read("orders")).isEqualTo(fresh);
        }
    }

    @Test
    void anIdempotentProducerOfLibrdkafkaContinuesAfterAnotherTopicHasHadTheName() throws Exception {
        ExampleClients.buildOrSkip("python");
        operator.runs("topic create orders" + TIERED);
        Process producer = new ProcessBuilder(ExampleClients.python(), "-c", WRITE_EACH_LINE, brokers.kafkaBootstrap())
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        try {
            write(producer, "before");
            operator.runs("topic delete orders");
            operator.runs("topic create orders -p 1 -r 1");
            write(producer, "deleted by hand");
            operator.runs("topic delete orders");
            operator.runs("topic restore orders");
            write(producer, "last");

            assertThat(read("orders")).containsExactly("before", "last");
        } finally {
            producer.destroyForcibly();
        }
    }

    @Test
    void receiptsAndTransactionsCountOnlyForTheirIncarnation() throws Exception {
        operator.runs("topic create jobs" + TIERED);
        operator.runs("queue create workers --topic jobs");
        Curl http = Curl.at(brokers, 1);
        http.post("/topics/jobs/records", "old").assertIs(200);
        try (Lograft cluster = Lograft.connect(brokers.bootstrap());
                QueueConsumer worker =
                        cluster.queue("workers", QueueOptions.defaults().withReceipts());
                TransactionalProducer producer = cluster.transactionalProducer("writer")) {
            String ofOld = receive(worker, "old").receipt();
            producer.begin();
            producer.send(ProducerRecord.of("jobs", "aborted")).join();
            operator.runs("topic delete jobs");
            operator.runs("topic create jobs -p 1 -r 1");
            operator.pipes("new", "produce jobs");

            // The same worker holds the same offset under the same name.
            String ofNew = receive(worker, "new").receipt();
            settle(http, ofOld).assertIs(409, "LEASE_LOST");
            operator.runs("topic delete jobs");
            operator.runs("topic restore jobs");
            String ofRestored = receive(worker, "old").receipt();
            settle(http, ofNew).assertIs(409, "LEASE_LOST");
            settle(http, ofRestored).assertIs(200);

            // This batch would have the first one's sequence.
            assertThatThrownBy(producer.send(ProducerRecord.of("jobs", "refused"))::join)
                    .hasMessageContaining("was deleted");
            producer.abort();
            producer.begin();
            producer.send(ProducerRecord.of("jobs", "committed")).join();
            producer.commit();
            http.post("/topics/jobs/records", "last").assertIs(200);
            assertThat(read("jobs")).containsExactly("old", "committed", "last");
        }
    }

    private KafkaProducer<String, String> producer() {
        return new KafkaProducer<>(
                Map.of("bootstrap.servers", brokers.kafkaBootstrap()), new StringSerializer(), new StringSerializer());
    }

    private List<String> read(String topic) {
        return operator.runs("consume " + topic + " --from-beginning --until-end")
                .lines()
                .toList();
    }

    private static Delivery receive(QueueConsumer worker, String value) {
        List<Delivery> deliveries = worker.receive(Operator.WAIT);
        assertThat(deliveries)
                .extracting(delivery -> delivery.record().valueText())
                .containsExactly(value);
        return deliveries.getFirst();
    }

    private static Curl.Answer settle(Curl http, String receipt) throws IOException, InterruptedException {
        return http.post("/queues/workers/settle?action=ack", "{\"receipt\":\"" + receipt + "\"}");
    }

    private static void write(Process producer, String value) throws IOException {
        producer.outputWriter().write(value + "\n");
        producer.outputWriter().flush();
        assertThat(producer.inputReader().readLine())
                .as("the error of " + value)
                .isEqualTo("None");
    }

    private static List<String> write(KafkaProducer<String, String> producer, String topic, String prefix, int count)
            throws Exception {
        List<String> values =
                IntStream.range(0, count).mapToObj(number -> prefix + number).toList();
        for (String value : values) {
            producer.send(new org.apache.kafka.clients.producer.ProducerRecord<>(topic, value))
                    .get();
        }
        return values;
    }

    /** A group for each way in which Kafka's consumers rebalance. All commit automatically. */
    private static final class Members implements AutoCloseable {
        private final Map<String, KafkaConsumer<String, String>> consumers = new HashMap<>();
        private final Map<String, List<String>> seen = new HashMap<>();

        Members(ClusterProcesses brokers) {
            join(brokers, "eager", Map.of("heartbeat.interval.ms", 500));
            join(
                    brokers,
                    "cooperative",
                    Map.of(
                            "heartbeat.interval.ms",
                            500,
                            "partition.assignment.strategy",
                            CooperativeStickyAssignor.class.getName()));
            join(brokers, "consumer", Map.of("group.protocol", "consumer"));
        }

        private void join(ClusterProcesses brokers, String group, Map<String, Object> own) {
            Map<String, Object> settings = new HashMap<>(own);
            settings.put("bootstrap.servers", brokers.kafkaBootstrap());
            settings.put("group.id", group);
            settings.put("auto.offset.reset", "earliest");
            consumers.put(group, new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer()));
            consumers.get(group).subscribe(List.of("orders"));
            seen.put(group, new ArrayList<>());
        }

        void pollUntil(String what, Callable<Boolean> condition) {
            Eventually.holds(Operator.WAIT, () -> what + ", after " + seen, () -> {
                consumers.forEach((group, consumer) -> consumer.poll(Duration.ofMillis(50))
                        .forEach(record -> seen.get(group).add(record.value())));
                return condition.call();
            });
        }

        void awaitAll(List<String> values) {
            pollUntil(
                    "each group reads " + values,
                    () -> seen.values().stream().allMatch(own -> own.containsAll(values)));
        }

        void commit() {
            consumers.values().forEach(KafkaConsumer::commitSync);
        }

        @Override
        public void close() {
            consumers.values().forEach(KafkaConsumer::close);
        }
    }
}
