package io.lograft.client.serde;

import io.lograft.client.Producer;
import io.lograft.client.ProducerRecord;
import io.lograft.client.RecordMetadata;
import io.lograft.client.SendCallback;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/**
 * Wraps a {@link Producer}, and serializes keys and values for it.
 *
 * <pre>{@code
 * TypedProducer<String, Long> producer = cluster.producer(Serdes.string(), Serdes.longs());
 * producer.send("orders", "customer-7", 12L);
 * }</pre>
 *
 * <p>Thread-safe. Serializers run on the sending thread. {@link #close} closes the wrapped producer, which sends the
 * pending records. Closing the connection does so too.
 */
public final class TypedProducer<K, V> implements AutoCloseable {
    private final Producer producer;
    private final Serializer<? super K> keys;
    private final Serializer<? super V> values;

    /** Wraps a producer with these serializers. */
    public TypedProducer(Producer producer, Serializer<? super K> keys, Serializer<? super V> values) {
        this.producer = Objects.requireNonNull(producer, "producer");
        this.keys = Objects.requireNonNull(keys, "keys");
        this.values = Objects.requireNonNull(values, "values");
    }

    /** Sends a record; as {@link #send(TypedRecord)}. */
    public CompletableFuture<RecordMetadata> send(String topic, K key, V value) {
        return send(TypedRecord.of(topic, key, value));
    }

    /**
     * Serializes a record, and sends it like {@link Producer#send(ProducerRecord)}. If a serializer fails, throws
     * {@link SerializationException} and sends nothing.
     */
    public CompletableFuture<RecordMetadata> send(TypedRecord<K, V> record) {
        return producer.send(plain(record));
    }

    /**
     * Serializes and sends a record, and passes its outcome to the callback. Throws {@link SerializationException} if a
     * serializer fails.
     */
    public void send(TypedRecord<K, V> record, SendCallback callback) {
        producer.send(plain(record), callback);
    }

    private ProducerRecord plain(TypedRecord<K, V> record) {
        String topic = record.topic();
        ProducerRecord plain = ProducerRecord.of(
                topic, bytes(keys, topic, record.key(), "key"), bytes(values, topic, record.value(), "value"));
        if (record.partition() != ProducerRecord.ANY_PARTITION) {
            plain = plain.withPartition(record.partition());
        }
        if (record.timestampMs() != ProducerRecord.NOW) {
            plain = plain.withTimestamp(record.timestampMs());
        }
        return record.headers().isEmpty() ? plain : plain.withHeaders(record.headers());
    }

    private static <T> byte[] bytes(Serializer<? super T> serializer, String topic, T object, String part) {
        try {
            return object == null ? null : serializer.serialize(topic, object);
        } catch (RuntimeException e) {
            throw new SerializationException(
                    "the " + part + " of a record for topic '" + topic + "' cannot be encoded: " + e.getMessage(), e);
        }
    }

    /** Returns the wrapped producer. */
    public Producer producer() {
        return producer;
    }

    /** Sends everything that is waiting and returns once all of it is acknowledged or failed. */
    public void flush() {
        producer.flush();
    }

    @Override
    public void close() {
        producer.close();
    }
}
