package io.lograft.it.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * A topic of one partition in which some offsets have no record.
 *
 * @param committed the offsets of the records that a reader of committed records gets
 * @param aborted those that only other readers get
 * @param hasMarkers whether the log has transaction markers, which kafka-python 2.0 takes for records, in Kafka too
 */
record LogShape(String topic, List<Long> committed, List<Long> aborted, long end, boolean hasMarkers) {
    private static final Map<String, String> COMPACTED =
            Map.of("cleanup.policy", "compact", "segment.ms", "1000", "delete.retention.ms", "0");

    LogShape(String topic, long end, Long... records) {
        this(topic, List.of(records), List.of(), end, false);
    }

    List<Long> offsets(IsolationLevel isolation) {
        return isolation == IsolationLevel.READ_COMMITTED
                ? committed
                : Stream.concat(committed.stream(), aborted.stream()).sorted().toList();
    }

    TopicPartition partition() {
        return new TopicPartition(topic, 0);
    }

    /** Writes the shapes that compaction, transactions and the deletion of records make. Compaction takes some seconds. */
    static List<LogShape> writeAll(Admin admin, String address) throws Exception {
        List<NewTopic> topics = new ArrayList<>();
        Stream.of("empty-last-batch", "shorter-last-batch", "only-empty-batches", "empty-batches-inside")
                .forEach(name -> topics.add(new NewTopic(name, 1, (short) 1).configs(COMPACTED)));
        Stream.of("aborted-last", "start-inside-batch").forEach(name -> topics.add(new NewTopic(name, 1, (short) 1)));
        admin.createTopics(topics).all().get();
        try (KafkaProducer<String, String> producer = producer(address, "compression.type", "gzip")) {
            write(producer, "empty-last-batch", "ann", "bob", "-bob");
            write(producer, "shorter-last-batch", "ann bob -bob");
            write(producer, "only-empty-batches", "ann", "-ann");
            write(producer, "empty-batches-inside", "ann", "bob", "-bob", "eve");
            write(producer, "start-inside-batch", "ann bob eve");
        }
        admin.deleteRecords(Map.of(new TopicPartition("start-inside-batch", 0), RecordsToDelete.beforeOffset(2)))
                .all()
                .get();
        writeTransactions(address, "aborted-last");
        return List.of(
                new LogShape("empty-last-batch", 3, 0L),
                new LogShape("shorter-last-batch", 3, 0L),
                new LogShape("only-empty-batches", 2),
                new LogShape("empty-batches-inside", 4, 0L, 3L),
                new LogShape("start-inside-batch", 3, 2L),
                new LogShape("aborted-last", List.of(0L), List.of(2L), 4, true));
    }

    /** Commits one record, and aborts another. */
    static void writeTransactions(String address, String topic) {
        try (KafkaProducer<String, String> producer = producer(address, "transactional.id", topic)) {
            producer.initTransactions();
            producer.beginTransaction();
            write(producer, topic, "ann");
            producer.commitTransaction();
            producer.beginTransaction();
            write(producer, topic, "bob");
            producer.abortTransaction();
        }
    }

    private static KafkaProducer<String, String> producer(String address, String key, String value) {
        return new KafkaProducer<>(
                Map.of("bootstrap.servers", address, "linger.ms", "10000", key, value),
                new StringSerializer(),
                new StringSerializer());
    }

    /** Each batch is a list of keys. One with a minus stands for a tombstone. */
    private static void write(KafkaProducer<String, String> producer, String topic, String... batches) {
        for (String batch : batches) {
            List<Future<RecordMetadata>> sent = Stream.of(batch.split(" "))
                    .map(key -> producer.send(
                            new ProducerRecord<>(topic, key.replace("-", ""), key.startsWith("-") ? null : "value")))
                    .toList();
            producer.flush();
            sent.forEach(record -> assertThat(record).succeedsWithin(Duration.ZERO));
        }
    }
}
