package io.lograft.bench.wide;

import io.lograft.bench.load.BenchPayload;
import io.lograft.bench.load.MaxThroughputLoad;
import io.lograft.bench.run.BenchTrial;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;

/** The topics and groups that several rows use. The first row that needs one creates it, and it stays with its cluster. */
final class RowFixtures {
    static final int PARTITIONS = 6;
    static final int MANY_TOPICS_PARTITIONS = 5;

    /** A topic with its number of records. */
    record Filled(String topic, int count) {}

    private RowFixtures() {}

    /** An empty topic for all rounds of the current row. */
    static String topic(BenchTrial trial) throws Exception {
        return trial.sharedTopic(PARTITIONS, Map.of(), _ -> {});
    }

    /** A million records of 200 bytes with 100,000 keys, in the batches of a default producer. */
    static Filled backlog(BenchTrial trial) throws Exception {
        int count = Math.max(50_000, trial.options().scaled(1_000_000));
        return kept(
                trial, "backlog", count, topic -> fill(trial, topic, count, count / 10, RowClients.VALUES, Map.of()));
    }

    /** A million records of 1 KiB, in large batches. */
    static Filled gigabyte(BenchTrial trial) throws Exception {
        int count = trial.options().scaled(1_000_000);
        return kept(
                trial,
                "gigabyte",
                count,
                topic -> fill(trial, topic, count, count, BenchPayload.KIB, Map.of("batch.size", 128 << 10)));
    }

    private static Filled kept(BenchTrial trial, String topic, int count, BenchTrial.Filling filling) throws Exception {
        if (trial.brokers().claimFixture(topic)) {
            trial.brokers().topics().create(topic, PARTITIONS, Map.of());
            trial.brokers().topics().keep(List.of(topic));
            filling.fill(topic);
        }
        return new Filled(topic, count);
    }

    /** Writes records a millisecond apart, whose keys repeat in turn. Returns when they are on the disk. */
    static void fill(
            BenchTrial trial, String topic, int count, int keys, BenchPayload payload, Map<String, Object> settings)
            throws Exception {
        long firstTimeMs = System.currentTimeMillis() - count;
        RowLoads.writing(trial, topic, () -> {
            try (KafkaProducer<byte[], byte[]> producer = trial.kafkaClient().producer(settings)) {
                for (int i = 0; i < count; i++) {
                    producer.send(new ProducerRecord<>(
                            topic, null, firstTimeMs + i, RowClients.key(i % keys), payload.value(i)));
                }
            }
            return count;
        });
        trial.workbench().run("sync", "-f", trial.brokers().directory().toString());
    }

    /** A thousand topics of five partitions, from {@code topic-0} on. Each partition has a record. */
    static List<String> manyTopics(BenchTrial trial) throws Exception {
        List<String> names = names("topic-", Math.max(10, trial.options().scaled(1_000)));
        if (trial.brokers().claimFixture("topics")) {
            trial.brokers().topics().create(names, MANY_TOPICS_PARTITIONS, Map.of());
            trial.brokers().topics().keep(names);
            writeToEach(trial, names, MANY_TOPICS_PARTITIONS);
            RowLoads.awaitQuiet(trial);
        }
        return names;
    }

    /** Writes a record to each partition of these topics. */
    static void writeToEach(BenchTrial trial, List<String> topics, int partitions) throws Exception {
        try (KafkaProducer<byte[], byte[]> producer = trial.kafkaClient().producer(Map.of())) {
            // A producer waits for each new topic's metadata, which takes minutes for one topic after the other.
            MaxThroughputLoad.runInParallel(topics.stream()
                    .<Callable<Void>>map(topic -> () -> {
                        List<Future<RecordMetadata>> sent = IntStream.range(0, partitions)
                                .mapToObj(index -> producer.send(
                                        new ProducerRecord<>(topic, index, null, RowClients.VALUES.value(index))))
                                .toList();
                        for (Future<RecordMetadata> each : sent) {
                            each.get();
                        }
                        return null;
                    })
                    .toList());
        }
    }

    /** Two thousand groups without members, from {@code group-0} on. Each has offsets for the backlog's partitions. */
    static List<String> manyGroups(BenchTrial trial) throws Exception {
        List<String> names = names("group-", Math.max(10, trial.options().scaled(2_000)));
        if (trial.brokers().claimFixture("groups")) {
            Map<TopicPartition, OffsetAndMetadata> offsets =
                    RowClients.forPartitions(backlog(trial).topic(), PARTITIONS, new OffsetAndMetadata(0));
            Admin admin = RowClients.admin(trial);
            for (KafkaFuture<Void> each : names.stream()
                    .map(group ->
                            admin.alterConsumerGroupOffsets(group, offsets).all())
                    .toList()) {
                each.get();
            }
        }
        return names;
    }

    static List<String> names(String prefix, int count) {
        return IntStream.range(0, count).mapToObj(number -> prefix + number).toList();
    }
}
