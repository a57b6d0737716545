package io.lograft.it.transactions;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.common.utils.Utils;

/**
 * Kafka's Java client, in the version that is on the class path. Arguments: the brokers' addresses, and the group. Like
 * the SDK, it signs in with the directory that {@code LOGRAFT_SECURITY} names, if any.
 */
final class CommandedKafkaClient extends CommandedClient {
    /** Shorter than most faults, so that requests are repeated while their first copies are still on the way. */
    private static final int REQUEST_TIMEOUT_MS = 3_000;

    private final Map<String, Object> shared = new HashMap<>();
    private final KafkaConsumer<String, String> consumer;
    private KafkaProducer<String, String> producer;

    private CommandedKafkaClient(String bootstrap, String group) throws IOException {
        String security = System.getenv().getOrDefault("LOGRAFT_SECURITY", "");
        if (!security.isEmpty()) {
            shared.putAll(Utils.propsToMap(Utils.loadProps(security + "/client.properties")));
        }
        shared.put("bootstrap.servers", bootstrap);
        shared.put("request.timeout.ms", REQUEST_TIMEOUT_MS);
        Map<String, Object> settings = new HashMap<>(shared);
        settings.put("group.id", group);
        settings.put("isolation.level", "read_committed");
        settings.put("enable.auto.commit", false);
        settings.put("auto.offset.reset", "none");
        settings.put("default.api.timeout.ms", CALL_TIMEOUT_MS);
        consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
    }

    public static void main(String[] arguments) throws IOException {
        new CommandedKafkaClient(arguments[0], arguments[1]).serve();
    }

    @Override
    void init(String id, int timeoutMs) {
        if (producer != null) {
            producer.close(Duration.ZERO);
        }
        Map<String, Object> settings = new HashMap<>(shared);
        settings.put("transactional.id", id);
        settings.put("transaction.timeout.ms", timeoutMs);
        settings.put("max.block.ms", CALL_TIMEOUT_MS);
        settings.put("delivery.timeout.ms", CALL_TIMEOUT_MS);
        producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
        producer.initTransactions();
    }

    @Override
    void begin() {
        producer.beginTransaction();
    }

    @Override
    void send(String topic, int partition, String key, String value) {
        // A record that fails must make the commit fail, so its error is not reported here.
        producer.send(new ProducerRecord<>(topic, partition, key, value), (written, failure) -> {
            if (failure == null && written.hasOffset()) {
                onAcknowledged(value, written.offset());
            }
        });
    }

    @Override
    void flush() {
        producer.flush();
    }

    @Override
    void sendOffsets(List<Position> offsets) {
        Map<TopicPartition, OffsetAndMetadata> all = new HashMap<>();
        offsets.forEach(position -> all.put(partitionOf(position), new OffsetAndMetadata(position.offset())));
        producer.sendOffsetsToTransaction(all, consumer.groupMetadata());
    }

    @Override
    void commit() {
        producer.commitTransaction();
    }

    @Override
    void abort() {
        producer.abortTransaction();
    }

    @Override
    void assign(List<Position> positions) {
        consumer.assign(
                positions.stream().map(CommandedKafkaClient::partitionOf).toList());
        positions.forEach(position -> consumer.seek(partitionOf(position), position.offset()));
    }

    @Override
    List<String> poll() {
        List<String> records = new ArrayList<>();
        for (ConsumerRecord<String, String> record : consumer.poll(Duration.ofMillis(POLL_MS))) {
            records.add(new Position(record.topic(), record.partition(), record.offset()) + " " + record.value());
        }
        return records;
    }

    @Override
    List<Position> committed() {
        List<Position> positions = new ArrayList<>();
        consumer.committed(consumer.assignment()).forEach((partition, offset) -> {
            if (offset != null) {
                positions.add(new Position(partition.topic(), partition.partition(), offset.offset()));
            }
        });
        return positions;
    }

    @Override
    boolean isDefinite(RuntimeException error) {
        return error instanceof KafkaException && !(error instanceof TimeoutException);
    }

    private static TopicPartition partitionOf(Position position) {
        return new TopicPartition(position.topic(), position.partition());
    }
}
