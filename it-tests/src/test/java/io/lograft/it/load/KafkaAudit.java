package io.lograft.it.load;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/** Reads a whole topic with Kafka's consumer: each acknowledged record must be where it was acknowledged, and no other. */
final class KafkaAudit {
    private static final Duration READ_MAX = Duration.ofMinutes(5);

    private KafkaAudit() {}

    static void run(String address, String topic, Ledger ledger) {
        Map<String, Object> settings = Map.of("bootstrap.servers", address, "auto.offset.reset", "none");
        try (var consumer = new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            List<TopicPartition> partitions = consumer.partitionsFor(topic).stream()
                    .map(partition -> new TopicPartition(topic, partition.partition()))
                    .toList();
            assertThat(consumer.beginningOffsets(partitions).values()).containsOnly(0L);
            consumer.assign(partitions);
            partitions.forEach(partition -> consumer.seek(partition, 0));
            long[] next = new long[partitions.size()];
            long deadline = System.nanoTime() + READ_MAX.toNanos();
            for (long read = 0; read < ledger.acknowledgedCount(); ) {
                assertThat(System.nanoTime())
                        .as("Kafka's consumer has read %d of %d records", read, ledger.acknowledgedCount())
                        .isLessThan(deadline);
                for (ConsumerRecord<byte[], byte[]> record : consumer.poll(Duration.ofSeconds(1))) {
                    check(record, next[record.partition()]++, ledger);
                    read++;
                }
            }
        }
    }

    private static void check(ConsumerRecord<byte[], byte[]> record, long expectedOffset, Ledger ledger) {
        int number = Payload.numberOf(ByteBuffer.wrap(record.key()), ByteBuffer.wrap(record.value()));
        if (record.offset() != expectedOffset
                || number < 0
                || ledger.acknowledgedAt(number) != Ledger.place(record.partition(), record.offset())) {
            throw new AssertionError("Kafka's consumer expected offset " + expectedOffset + ", and read record "
                    + number + " at " + record.partition() + "@" + record.offset());
        }
    }
}
