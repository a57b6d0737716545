package io.lograft.it.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.it.fixtures.ClusterProcesses;
import io.lograft.it.fixtures.Eventually;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeClusterOptions;
import org.apache.kafka.clients.admin.DescribeConsumerGroupsOptions;
import org.apache.kafka.clients.admin.DescribeTopicsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** What Kafka's Java clients make of the answers of one broker, which all tests share. */
@Tag("kafka")
class KafkaAnswersTest {
    private static final Duration POLL = Duration.ofMillis(100);
    private static final Duration LONG = Duration.ofSeconds(60);
    private static final ClusterProcesses BROKER = new ClusterProcesses(1).withKafka();

    private static Admin admin;

    @RegisterExtension
    final AfterEachCallback outputOfAFailure = test -> test.getExecutionException()
            .ifPresent(failure -> System.out.println("The broker said:\n" + BROKER.tail(1)));

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        BROKER.start(directory, "auto.create.topics.enable=false");
        admin = Admin.create(settings(Map.of()));
    }

    @AfterAll
    static void stop() {
        try {
            if (admin != null) {
                admin.close(Duration.ZERO);
            }
        } finally {
            BROKER.end();
        }
    }

    @Test
    void aConsumerReadsOnAfterItsTopicWasCreatedAgain() throws Exception {
        TopicPartition partition = create("again");
        write("again", "before the restart");
        BROKER.stop(BROKER.ids());
        BROKER.restart(BROKER.ids());
        write("again", "after the restart");
        var earliest = admin.listOffsets(Map.of(partition, OffsetSpec.earliest()))
                .all()
                .get();
        assertThat(earliest.get(partition).leaderEpoch()).contains(0);

        List<String> read = new ArrayList<>();
        try (KafkaConsumer<String, String> consumer = new KafkaConsumer<>(
                settings(Map.of("auto.offset.reset", "earliest")),
                new StringDeserializer(),
                new StringDeserializer())) {
            consumer.assign(List.of(partition));
            readUpTo("after the restart", consumer, read);
            admin.deleteTopics(List.of("again")).all().get();
            create("again");
            write("again", "a", "b", "c");
            readUpTo("c", consumer, read);
        }
        assertThat(read).containsExactly("before the restart", "after the restart", "a", "b", "c");
    }

    /** More partitions than a broker may have calls to its controller. */
    @Test
    void oneRequestServesManyTopicsAndPartitions() throws Exception {
        List<String> names =
                IntStream.range(0, 300).mapToObj(number -> "many-" + number).toList();
        admin.createTopics(names.stream()
                        .map(name -> new NewTopic(name, 4, (short) 1))
                        .toList())
                .all()
                .get();
        Map<TopicPartition, OffsetSpec> ends = new HashMap<>();
        names.forEach(name -> IntStream.range(0, 4)
                .forEach(number -> ends.put(new TopicPartition(name, number), OffsetSpec.latest())));

        assertThat(admin.listOffsets(ends).all().get().values()).hasSize(1_200).allMatch(end -> end.offset() == 0);
        admin.deleteTopics(names).all().get();
        assertThat(admin.listTopics().names().get()).doesNotContainAnyElementsOf(names);
    }

    @Test
    void aUserInterfaceGetsWhatItAsksFor() throws Exception {
        TopicPartition partition = create("shown");
        write("shown", "a", "b");
        admin.alterConsumerGroupOffsets("viewers", Map.of(partition, new OffsetAndMetadata(1)))
                .all()
                .get();

        assertThat(admin.describeFeatures().featureMetadata().get().finalizedFeatures())
                .containsOnlyKeys("metadata.version", "group.version", "transaction.version", "share.version");
        assertThat(admin.describeCluster(new DescribeClusterOptions().includeAuthorizedOperations(true))
                        .authorizedOperations()
                        .get())
                .contains(AclOperation.ALTER);
        assertThat(admin.describeTopics(List.of("shown"), new DescribeTopicsOptions().includeAuthorizedOperations(true))
                        .allTopicNames()
                        .get()
                        .get("shown")
                        .authorizedOperations())
                .contains(AclOperation.WRITE);
        assertThat(admin.describeConsumerGroups(
                                List.of("viewers"),
                                new DescribeConsumerGroupsOptions().includeAuthorizedOperations(true))
                        .all()
                        .get()
                        .get("viewers")
                        .authorizedOperations())
                .contains(AclOperation.READ);
        assertThat(admin.describeProducers(List.of(partition))
                        .partitionResult(partition)
                        .get()
                        .activeProducers())
                .singleElement()
                .matches(producer -> producer.lastSequence() == 1);
        assertThat(admin.listTransactions().all().get()).isEmpty();
    }

    private static TopicPartition create(String topic) throws Exception {
        admin.createTopics(List.of(new NewTopic(topic, 1, (short) 1))).all().get();
        return new TopicPartition(topic, 0);
    }

    private static void write(String topic, String... values) throws Exception {
        try (KafkaProducer<String, String> producer = producer(Map.of())) {
            for (String value : values) {
                producer.send(new ProducerRecord<>(topic, value)).get();
            }
        }
    }

    private static void readUpTo(String value, KafkaConsumer<String, String> consumer, List<String> read) {
        Eventually.holds(LONG, () -> "'" + value + "' is read after " + read, () -> {
            consumer.poll(POLL).forEach(record -> read.add(record.value()));
            return read.contains(value);
        });
    }

    private static KafkaProducer<String, String> producer(Map<String, Object> more) {
        return new KafkaProducer<>(settings(more), new StringSerializer(), new StringSerializer());
    }

    private static Map<String, Object> settings(Map<String, Object> more) {
        Map<String, Object> settings = new HashMap<>(more);
        settings.put("bootstrap.servers", BROKER.kafkaBootstrap());
        return settings;
    }
}
