package io.lograft.bench.wide;

import static io.lograft.bench.wide.WideRow.CALLS;
import static io.lograft.bench.wide.WideRow.MILLIS;
import static io.lograft.bench.wide.WideRow.SECONDS;
import static io.lograft.bench.wide.WideRow.both;

import io.lograft.bench.cluster.BenchCluster;
import io.lograft.bench.cluster.BenchTopicAdmin;
import io.lograft.bench.load.BenchClientAdapter;
import io.lograft.bench.report.BenchSample;
import io.lograft.bench.run.BenchTrial;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.SubscriptionPattern;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.config.ConfigResource;

/** The rows that create, delete and inspect many topics. */
final class TopicRows {
    private static final String IDLE_CORES = "cores of all brokers";

    private TopicRows() {}

    static List<WideRow> all() {
        return List.of(
                both("a topic is created, written and deleted", CALLS, TopicRows::churn),
                both("creating 1,000 topics, until each responds", SECONDS, TopicRows::create)
                        .lengthy(),
                both("deleting 1,000 topics, until the response", SECONDS, TopicRows::delete)
                        .lengthy(),
                both("metadata of 5,000 partitions", CALLS, TopicRows::metadata),
                both("describing 5,000 partitions", CALLS, TopicRows::describe),
                both("describing the configs of 1,000 topics", CALLS, TopicRows::configs),
                both(
                        "`kafka-topics.sh --describe`, 5,000 partitions",
                        SECONDS,
                        trial -> CommandRows.measure(
                                trial,
                                CommandRows.script(trial, "topics", "TopicCommand", "--describe"),
                                "Topic: topic-[0-9]+\\s+Partition:",
                                partitionCount(trial))),
                both("a regex subscription finds 111 of 1,000 topics", MILLIS, TopicRows::subscribe)
                        .lengthy(),
                both("idle with 5,000 partitions", IDLE_CORES, TopicRows::idle).lengthy());
    }

    /** This is what a test suite does, one topic after the other. */
    private static void churn(BenchTrial trial) throws Exception {
        Admin admin = RowClients.admin(trial);
        RowLoads.repeat(trial, () -> {
            String topic = trial.newName();
            admin.createTopics(List.of(new NewTopic(topic, 3, (short) 3))).all().get();
            // A producer that knew the deleted topics would create them again with its next request for metadata.
            try (KafkaProducer<byte[], byte[]> producer =
                    trial.kafkaClient().producer(Map.of("linger.ms", 0, "retry.backoff.ms", 10))) {
                producer.send(RowClients.anyRecord(topic)).get();
            }
            admin.deleteTopics(List.of(topic)).all().get();
        });
    }

    private static void create(BenchTrial trial) throws Exception {
        List<String> names =
                RowFixtures.names(trial.newName() + "-", trial.options().scaled(1_000));
        BenchTopicAdmin topics = trial.brokers().topics();
        RowLoads.once(trial, () -> topics.create(names, 1, Map.of()));
        topics.delete(Set.copyOf(names));
        trial.brokers().awaitDeletionOf(Set.copyOf(names));
        RowLoads.awaitQuiet(trial);
    }

    /** The CPU time includes the removal of the files, which Kafka begins only after its response. */
    private static void delete(BenchTrial trial) throws Exception {
        List<String> names =
                RowFixtures.names(trial.newName() + "-", trial.options().scaled(1_000));
        BenchCluster brokers = trial.brokers();
        brokers.topics().create(names, 1, Map.of());
        RowLoads.awaitQuiet(trial);
        RowLoads.once(trial, () -> {
            long startNs = System.nanoTime();
            brokers.topics().delete(Set.copyOf(names));
            trial.figure(SECONDS, (System.nanoTime() - startNs) / 1e9);
            brokers.awaitDeletionOf(Set.copyOf(names));
        });
    }

    private static long partitionCount(BenchTrial trial) throws Exception {
        return (long) RowFixtures.manyTopics(trial).size() * RowFixtures.MANY_TOPICS_PARTITIONS;
    }

    private static void metadata(BenchTrial trial) throws Exception {
        List<String> names = RowFixtures.manyTopics(trial);
        KafkaConsumer<byte[], byte[]> consumer = RowClients.consumer(trial, Map.of());
        RowLoads.repeat(
                trial, () -> RowLoads.check(consumer.listTopics().keySet().containsAll(names), "topics are missing"));
    }

    private static void describe(BenchTrial trial) throws Exception {
        List<String> names = RowFixtures.manyTopics(trial);
        long count = partitionCount(trial);
        Admin admin = RowClients.admin(trial);
        RowLoads.repeat(
                trial,
                () -> RowLoads.expect(
                        "partitions",
                        count,
                        admin.describeTopics(names).allTopicNames().get().values().stream()
                                .mapToLong(topic -> topic.partitions().size())
                                .sum()));
    }

    private static void configs(BenchTrial trial) throws Exception {
        List<ConfigResource> topics = RowFixtures.manyTopics(trial).stream()
                .map(name -> new ConfigResource(ConfigResource.Type.TOPIC, name))
                .toList();
        Admin admin = RowClients.admin(trial);
        RowLoads.repeat(
                trial,
                () -> RowLoads.expect(
                        "configs",
                        topics.size(),
                        admin.describeConfigs(topics).all().get().values().stream()
                                .filter(config -> config.get("retention.ms") != null)
                                .count()));
    }

    /** The broker evaluates the expression. The time ends when the new member has the record of each partition. */
    private static void subscribe(BenchTrial trial) throws Exception {
        String pattern = "topic-1.*";
        long count = RowFixtures.manyTopics(trial).stream()
                        .filter(name -> name.matches(pattern))
                        .count()
                * RowFixtures.MANY_TOPICS_PARTITIONS;
        KafkaConsumer<byte[], byte[]> consumer = RowClients.consumer(
                trial,
                Map.of("group.id", trial.newName(), "group.protocol", "consumer", "auto.offset.reset", "earliest"));
        RowLoads.once(trial, () -> {
            consumer.subscribe(new SubscriptionPattern(pattern));
            for (long read = 0; read < count; ) {
                read += consumer.poll(BenchClientAdapter.POLL).count();
            }
        });
    }

    private static void idle(BenchTrial trial) throws Exception {
        RowFixtures.manyTopics(trial);
        Duration rest = trial.options().time(6);
        RowLoads.once(trial, () -> Thread.sleep(rest));
        trial.figure(IDLE_CORES, trial.figures().get(BenchSample.BROKER_CPU) / 1000 / rest.toMillis());
    }
}
