package io.lograft.client.serde;

import io.lograft.client.Consumer;
import io.lograft.client.ConsumerRecord;
import io.lograft.model.TopicPartition;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/**
 * Wraps a {@link Consumer}, and deserializes its keys and values. Use {@link #consumer} for other operations, such as
 * assigning partitions.
 *
 * <pre>{@code
 * TypedConsumer<String, Long> consumer =
 *         cluster.consumer("billing", Serdes.string(), Serdes.longs()).subscribe("orders");
 * while (isRunning) {
 *     try {
 *         consumer.poll(Duration.ofSeconds(1)).forEach(this::handle);
 *     } catch (DeserializationException e) {
 *         consumer.skip(e);
 *     }
 * }
 * }</pre>
 *
 * <p>Not thread-safe; poll the consumer through one wrapper only. A record that cannot be deserialized is never skipped
 * automatically. Its partition and its commits stop there until you skip it or seek.
 */
public final class TypedConsumer<K, V> implements AutoCloseable {
    private final Consumer consumer;
    private final Deserializer<? extends K> keys;
    private final Deserializer<? extends V> values;
    /** A failure that the next poll throws, because other records had to be returned first. Null for none. */
    private DeserializationException failure;

    /** Wraps a consumer with these deserializers. */
    public TypedConsumer(Consumer consumer, Deserializer<? extends K> keys, Deserializer<? extends V> values) {
        this.consumer = Objects.requireNonNull(consumer, "consumer");
        this.keys = Objects.requireNonNull(keys, "keys");
        this.values = Objects.requireNonNull(values, "values");
    }

    /** Subscribes to these topics, like {@link Consumer#subscribe(String...)}. */
    public TypedConsumer<K, V> subscribe(String... topics) {
        consumer.subscribe(topics);
        return this;
    }

    /**
     * Calls the handler for each record, like {@link Consumer#process}. A record that cannot be deserialized ends it
     * with {@link DeserializationException}.
     */
    public void process(TypedRecordHandler<K, V> handler) {
        consumer.process(record -> handler.handle(decode(record)));
    }

    /**
     * Calls the handler for each list of records, like {@link Consumer#processBatches}. A record that cannot be
     * deserialized ends it with {@link DeserializationException}, after the records before it were handled.
     */
    public void processBatches(int maxRecords, TypedBatchHandler<K, V> handler) {
        Objects.requireNonNull(handler, "handler");
        consumer.processBatches(maxRecords, new DeserializingBatchHandler<>(consumer, this::decode, handler));
    }

    /**
     * Polls like {@link Consumer#poll}, and deserializes the records. If one cannot be deserialized, those before it
     * are returned first, and the next poll throws {@link DeserializationException}. Other partitions can still be
     * polled after that.
     */
    public List<TypedConsumerRecord<K, V>> poll(Duration timeout) {
        if (failure != null) {
            // Unseen records before the one that has failed come first, or skipping that one would skip them too.
            consumer.replaceLastPoll(List.<ConsumerRecord>of(), record -> record);
        }
        throwFailure();
        List<TypedConsumerRecord<K, V>> decoded = new ArrayList<>();
        Set<TopicPartition> stopped = new HashSet<>();
        for (ConsumerRecord record : consumer.poll(timeout)) {
            if (stopped.contains(record.topicPartition())) {
                continue; // The record comes again, as its partition is read again from the one that failed.
            }
            try {
                decoded.add(decode(record));
            } catch (DeserializationException e) {
                stopped.add(record.topicPartition());
                consumer.seek(record.topicPartition(), record.offset());
                failure = failure == null ? e : failure;
            }
        }
        // This precedes the failure, so that closing does not move back to a record that the application has skipped.
        List<TypedConsumerRecord<K, V>> polled = consumer.replaceLastPoll(decoded, TypedConsumerRecord::record);
        if (decoded.isEmpty()) {
            throwFailure();
        }
        return polled;
    }

    /** Throws the deferred failure, if its record is still the next one of its partition. */
    private void throwFailure() {
        DeserializationException found = failure;
        failure = null;
        if (found != null
                && consumer.assignment().contains(found.topicPartition())
                && consumer.position(found.topicPartition()) == found.offset()) {
            throw found;
        }
    }

    private TypedConsumerRecord<K, V> decode(ConsumerRecord record) {
        K key = object(keys, record, record.key(), "key");
        V value = object(values, record, record.value(), "value");
        return new TypedConsumerRecord<>(key, value, record);
    }

    private static <T> T object(
            Deserializer<? extends T> deserializer, ConsumerRecord record, byte[] bytes, String part) {
        try {
            return bytes == null ? null : deserializer.deserialize(record.topic(), bytes);
        } catch (RuntimeException e) {
            throw new DeserializationException(record, part, bytes.length, e);
        }
    }

    /** Skips a record that could not be deserialized. Does nothing if its partition is no longer assigned. */
    public void skip(DeserializationException undecodable) {
        if (consumer.assignment().contains(undecodable.topicPartition())) {
            consumer.seek(undecodable.topicPartition(), undecodable.offset() + 1);
        }
    }

    /** Returns the wrapped consumer. */
    public Consumer consumer() {
        return consumer;
    }

    /** Commits the positions that {@link #poll} has reached, and waits. */
    public void commit() {
        consumer.commit();
    }

    /** Closes the wrapped consumer, which commits and leaves the group. See {@link Consumer#close}. */
    @Override
    public void close() {
        consumer.close();
    }
}
