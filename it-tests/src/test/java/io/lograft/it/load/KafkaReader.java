package io.lograft.it.load;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.WakeupException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/**
 * A member of a group with Kafka's Java consumer, which checks what it sees at once: offsets without gap or repeat as long as
 * it keeps a partition, and each record where it was acknowledged and seen before. Has a thread of its own, which ends at the
 * first thing that is wrong.
 */
final class KafkaReader implements ConsumerRebalanceListener {
    private static final Duration POLL = Duration.ofMillis(200);

    private final KafkaConsumer<byte[], byte[]> consumer;
    private final Ledger ledger;
    private final Consumer<Throwable> broken;
    private final Map<TopicPartition, Long> next = new ConcurrentHashMap<>();
    private final Thread thread = new Thread(this::run, "kafka-reader");

    private KafkaReader(Map<String, Object> settings, Ledger ledger, Consumer<Throwable> broken) {
        Properties properties = new Properties();
        properties.putAll(settings);
        properties.put("group.id", "kafka-readers");
        properties.put("auto.offset.reset", "earliest");
        this.consumer = new KafkaConsumer<>(properties, new ByteArrayDeserializer(), new ByteArrayDeserializer());
        this.ledger = ledger;
        this.broken = broken;
    }

    static KafkaReader start(Map<String, Object> settings, String topic, Ledger ledger, Consumer<Throwable> broken) {
        KafkaReader reader = new KafkaReader(settings, ledger, broken);
        reader.consumer.subscribe(List.of(topic), reader);
        reader.thread.start();
        return reader;
    }

    private void run() {
        try (consumer) {
            while (true) {
                consumer.poll(POLL).forEach(this::look);
            }
        } catch (WakeupException e) {
            // The load is over.
        } catch (RuntimeException | Error e) {
            broken.accept(e);
        }
    }

    private void look(ConsumerRecord<byte[], byte[]> record) {
        TopicPartition partition = new TopicPartition(record.topic(), record.partition());
        Long expected = next.put(partition, record.offset() + 1);
        require(expected == null || expected == record.offset(), record, "the offset that follows is " + expected);
        int number = Payload.numberOf(ByteBuffer.wrap(record.key()), ByteBuffer.wrap(record.value()));
        require(number >= 0, record, "it is not what was sent");
        String wrong = ledger.seen(number, Ledger.place(record.partition(), record.offset()));
        require(wrong == null, record, wrong);
    }

    private static void require(boolean isTrue, ConsumerRecord<?, ?> record, String what) {
        if (!isTrue) {
            throw new AssertionError(
                    "Kafka's consumer read " + record.partition() + "@" + record.offset() + ": " + what);
        }
    }

    @Override
    public void onPartitionsAssigned(Collection<TopicPartition> partitions) {
        next.keySet().removeAll(partitions);
    }

    @Override
    public void onPartitionsRevoked(Collection<TopicPartition> partitions) {
        next.keySet().removeAll(partitions);
    }

    /** The next offset of each partition that it has read from since that was assigned. */
    @Override
    public String toString() {
        return next.toString();
    }

    void close() {
        consumer.wakeup();
        try {
            thread.join(Duration.ofSeconds(20));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
