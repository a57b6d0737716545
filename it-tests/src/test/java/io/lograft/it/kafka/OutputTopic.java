package io.lograft.it.kafka;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;

/** Follows a topic with both isolation levels, which shows what was committed and what was aborted. For one thread. */
final class OutputTopic implements AutoCloseable {
    private static final Duration POLL = Duration.ofMillis(10);

    private final KafkaConsumer<String, String> committedReader;
    private final KafkaConsumer<String, String> uncommittedReader;
    private final List<TopicPartition> partitions;
    private final List<ConsumerRecord<String, String>> committed = new ArrayList<>();
    private final List<ConsumerRecord<String, String>> all = new ArrayList<>();

    OutputTopic(String address, List<TopicPartition> partitions) {
        this.partitions = partitions;
        this.committedReader = reader(address, "read_committed");
        this.uncommittedReader = reader(address, "read_uncommitted");
    }

    private KafkaConsumer<String, String> reader(String address, String isolation) {
        KafkaConsumer<String, String> reader = new KafkaConsumer<>(
                Map.of("bootstrap.servers", address, "isolation.level", isolation, "auto.offset.reset", "earliest"),
                new StringDeserializer(),
                new StringDeserializer());
        reader.assign(partitions);
        return reader;
    }

    List<TopicPartition> partitions() {
        return partitions;
    }

    void poll() {
        committedReader.poll(POLL).forEach(committed::add);
        uncommittedReader.poll(POLL).forEach(all::add);
    }

    List<ConsumerRecord<String, String>> committed() {
        return committed;
    }

    /** The records of committed, aborted and open transactions. */
    List<ConsumerRecord<String, String>> all() {
        return all;
    }

    /** The number of records that the reader of committed records has skipped. */
    long abortedCount() {
        Map<Integer, Long> passed = new HashMap<>();
        partitions.forEach(partition -> passed.put(
                partition.partition(),
                Math.min(committedReader.position(partition), uncommittedReader.position(partition))));
        return countBelow(passed, all) - countBelow(passed, committed);
    }

    private static long countBelow(Map<Integer, Long> ends, List<ConsumerRecord<String, String>> records) {
        return records.stream()
                .filter(record -> record.offset() < ends.get(record.partition()))
                .count();
    }

    /** True if both readers are at the high watermarks, so that no transaction is open. */
    boolean isReadToEnd() {
        return uncommittedReader.endOffsets(partitions).entrySet().stream()
                .allMatch(end -> committedReader.position(end.getKey()) == end.getValue()
                        && uncommittedReader.position(end.getKey()) == end.getValue());
    }

    @Override
    public void close() {
        committedReader.close();
        uncommittedReader.close();
    }
}
