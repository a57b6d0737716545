package io.lograft.bench.load;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** Drives benchmark load through Kafka's Java client, against Kafka or Lograft brokers. */
public final class KafkaLoadDriver implements BenchClientAdapter {
    private final Map<String, Object> connection;

    /** Creates a driver whose clients all get these settings, which include {@code bootstrap.servers}. */
    public KafkaLoadDriver(Map<String, Object> connection) {
        this.connection = connection;
    }

    @Override
    public Writer writer(String topic, Batching batching) {
        KafkaProducer<byte[], byte[]> producer = producer(Map.of(
                "batch.size",
                batching.bytes(),
                "linger.ms",
                batching.lingerMs(),
                "compression.type",
                batching.compression()));
        return new Writer() {
            @Override
            public void send(byte[] key, byte[] value, Consumer<Throwable> done) {
                producer.send(new ProducerRecord<>(topic, key, value), (written, failure) -> done.accept(failure));
            }

            @Override
            public void close() {
                producer.close(Duration.ZERO);
            }
        };
    }

    public KafkaProducer<byte[], byte[]> producer(Map<String, Object> settings) {
        return new KafkaProducer<>(with(settings), new ByteArraySerializer(), new ByteArraySerializer());
    }

    @Override
    public Reader tail(String topic) {
        KafkaConsumer<byte[], byte[]> consumer = assigned(topic, Map.of("auto.offset.reset", "latest"));
        return reader(consumer::poll, consumer::close);
    }

    @Override
    public Reader replay(String topic, String group) {
        KafkaConsumer<byte[], byte[]> consumer =
                assigned(topic, Map.of("auto.offset.reset", "earliest", "group.id", group));
        return reader(consumer::poll, consumer::close);
    }

    @Override
    public Reader member(String topic, String group) {
        KafkaConsumer<byte[], byte[]> consumer = consumer(Map.of("auto.offset.reset", "earliest", "group.id", group));
        consumer.subscribe(List.of(topic));
        return reader(consumer::poll, consumer::close);
    }

    @Override
    public Reader worker(String topic, String queue) {
        return worker(topic, Map.of("group.id", queue));
    }

    public Reader worker(String topic, Map<String, Object> settings) {
        KafkaShareConsumer<byte[], byte[]> consumer =
                new KafkaShareConsumer<>(with(settings), new ByteArrayDeserializer(), new ByteArrayDeserializer());
        consumer.subscribe(List.of(topic));
        return reader(consumer::poll, consumer::close);
    }

    /** Returns a consumer that is assigned all partitions, and knows its positions. */
    public KafkaConsumer<byte[], byte[]> assigned(String topic, Map<String, Object> settings) {
        KafkaConsumer<byte[], byte[]> consumer = consumer(settings);
        consumer.assign(consumer.partitionsFor(topic).stream()
                .map(each -> new TopicPartition(topic, each.partition()))
                .toList());
        consumer.assignment().forEach(consumer::position);
        return consumer;
    }

    /** The kernel sizes the socket's buffer, as it does for the SDK. The default of 64 KiB would slow reads down. */
    public KafkaConsumer<byte[], byte[]> consumer(Map<String, Object> settings) {
        Map<String, Object> all = with(settings);
        all.put("receive.buffer.bytes", -1);
        return new KafkaConsumer<>(all, new ByteArrayDeserializer(), new ByteArrayDeserializer());
    }

    private Map<String, Object> with(Map<String, Object> settings) {
        Map<String, Object> all = new HashMap<>(settings);
        all.putAll(connection);
        return all;
    }

    private static Reader reader(Function<Duration, ConsumerRecords<byte[], byte[]>> poll, Runnable close) {
        return new Reader() {
            @Override
            public void poll(Consumer<byte[]> values) {
                poll.apply(POLL).forEach(record -> values.accept(record.value()));
            }

            @Override
            public void close() {
                close.run();
            }
        };
    }

    /** Each writer and reader has its own connections, so the driver has nothing to close. */
    @Override
    public void close() {}
}
