package io.lograft.it.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.client.Consumer;
import io.lograft.client.ConsumerOptions;
import io.lograft.client.GroupProtocol;
import io.lograft.client.Lograft;
import io.lograft.client.NewTopic;
import io.lograft.client.OffsetReset;
import io.lograft.client.assign.RangeAssignor;
import io.lograft.it.fixtures.ClusterProcesses;
import io.lograft.it.fixtures.Eventually;
import io.lograft.it.fixtures.ReplicatedTopics;
import io.lograft.model.TopicPartition;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.TreeSet;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Kafka's own Java clients, beside ours. */
@Tag("kafka")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class KafkaClientsTest {
    private static final int RECORDS = 3_000;
    private static final int KEYS = 60;
    private static final Duration POLL = Duration.ofMillis(100);
    private static final Duration LONG = Duration.ofSeconds(90);

    private final ClusterProcesses brokers = new ClusterProcesses(3).withKafka();

    @RegisterExtension
    final AfterEachCallback brokersOutput = brokers::showOutputIfFailed;

    /** A producer would otherwise recreate the topic that a case has just deleted. */
    @BeforeAll
    void start(@TempDir Path directory) throws Exception {
        brokers.start(directory, "auto.create.topics.enable=false");
    }

    @AfterAll
    void stop() {
        brokers.end();
    }

    private Properties properties(String... more) {
        Properties properties = new Properties();
        properties.put("bootstrap.servers", brokers.kafkaBootstrap());
        for (int i = 0; i < more.length; i += 2) {
            properties.put(more[i], more[i + 1]);
        }
        return properties;
    }

    /** A broker is killed while they write; afterwards a member of each kind shares the partitions of a group. */
    @Test
    void recordsAreWrittenOnceAndReadInOrderByBothKindsOfClients() throws Exception {
        try (Lograft cluster = Lograft.connect(brokers.bootstrap())) {
            ReplicatedTopics.create(
                    cluster.admin(), NewTopic.of("orders").withPartitions(6).withReplication(3));
            write();
            try (Consumer consumer = cluster.consumer()) {
                List<TopicPartition> partitions = IntStream.range(0, 6)
                        .mapToObj(partition -> new TopicPartition("orders", partition))
                        .toList();
                assertThat(consumer.endOffsets(partitions).values().stream()
                                .mapToLong(Long::longValue)
                                .sum())
                        .as("records in the log, none of them twice")
                        .isEqualTo(RECORDS);
            }
            Map<String, List<Integer>> read = new HashMap<>();
            try (KafkaConsumer<String, String> theirs = new KafkaConsumer<>(
                            properties("group.id", "both", "auto.offset.reset", "earliest"),
                            new StringDeserializer(),
                            new StringDeserializer());
                    Consumer ours = cluster.consumer(
                            "both",
                            ConsumerOptions.builder()
                                    .groupProtocol(GroupProtocol.CLASSIC)
                                    .assignors(List.of(new RangeAssignor()))
                                    .offsetReset(OffsetReset.EARLIEST)
                                    .build())) {
                theirs.subscribe(List.of("orders"));
                ours.subscribe("orders");
                Eventually.holds(LONG, "each member has three partitions", () -> {
                    theirs.poll(POLL).forEach(record -> add(read, record.key(), record.value()));
                    ours.poll(POLL).forEach(record -> add(read, text(record.key()), text(record.value())));
                    return theirs.assignment().size() == 3 && ours.assignment().size() == 3;
                });
                Eventually.holds(LONG, "all records are read", () -> {
                    theirs.poll(POLL).forEach(record -> add(read, record.key(), record.value()));
                    ours.poll(POLL).forEach(record -> add(read, text(record.key()), text(record.value())));
                    return read.values().stream()
                                    .mapToInt(numbers -> new TreeSet<>(numbers).size())
                                    .sum()
                            == RECORDS;
                });
            }
            read.forEach((key, numbers) -> assertThat(distinctInOrder(numbers))
                    .as(key)
                    .containsExactlyElementsOf(IntStream.range(0, RECORDS)
                            .filter(number -> key.equals("key " + number % KEYS))
                            .boxed()
                            .toList()));
        }
    }

    /** Both keep their connections: the consumer reads more than a broker's heap, the producer outlives its topic. */
    @Test
    @Tag("long")
    void longRunningClientsDoNotStall() throws Exception {
        String value = "x".repeat(500_000);
        var partitions = List.of(new org.apache.kafka.common.TopicPartition("large", 0));
        try (Lograft cluster = Lograft.connect(brokers.bootstrap());
                KafkaProducer<String, String> producer =
                        new KafkaProducer<>(properties(), new StringSerializer(), new StringSerializer());
                KafkaConsumer<String, String> consumer =
                        new KafkaConsumer<>(properties(), new StringDeserializer(), new StringDeserializer())) {
            NewTopic topic = NewTopic.of("large").withPartitions(1).withReplication(1);
            cluster.admin().createTopic(topic);
            producer.send(new ProducerRecord<>("large", "of the first topic")).get();
            cluster.admin().deleteTopic("large");
            cluster.admin().createTopic(topic);
            for (int offset = 0; offset < 200; offset++) {
                assertThat(producer.send(new ProducerRecord<>("large", value))
                                .get()
                                .offset())
                        .isEqualTo(offset);
            }
            consumer.assign(partitions);
            for (int round = 0; round < 5; round++) {
                consumer.seekToBeginning(partitions);
                while (consumer.position(partitions.getFirst()) < 200) {
                    assertThat(consumer.poll(LONG).count())
                            .as("records in round %d", round)
                            .isPositive();
                }
            }
        }
    }

    private void write() throws Exception {
        List<Future<RecordMetadata>> written = new ArrayList<>();
        try (KafkaProducer<String, String> producer =
                new KafkaProducer<>(properties(), new StringSerializer(), new StringSerializer())) {
            for (int i = 0; i < RECORDS; i++) {
                written.add(producer.send(new ProducerRecord<>("orders", "key " + i % KEYS, Integer.toString(i))));
                if (i == RECORDS / 3) {
                    written.getFirst().get();
                    brokers.kill(List.of(2));
                }
            }
            for (Future<RecordMetadata> record : written) {
                record.get();
            }
        }
        brokers.restart(List.of(2));
    }

    private static String text(byte[] bytes) {
        return new String(bytes, StandardCharsets.UTF_8);
    }

    private static void add(Map<String, List<Integer>> read, String key, String value) {
        read.computeIfAbsent(key, none -> new ArrayList<>()).add(Integer.parseInt(value));
    }

    /** A partition that changes its reader may be read again from its last commit. */
    private static List<Integer> distinctInOrder(List<Integer> numbers) {
        return numbers.stream().distinct().toList();
    }
}
