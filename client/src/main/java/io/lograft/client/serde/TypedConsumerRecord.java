package io.lograft.client.serde;

import io.lograft.client.ConsumerRecord;
import io.lograft.model.TopicPartition;
import io.lograft.record.RecordHeader;
import java.util.List;

/**
 * A consumed record with its deserialized key and value.
 *
 * <pre>{@code
 * for (TypedConsumerRecord<String, Long> record : consumer.poll(Duration.ofSeconds(1))) {
 *     totals.merge(record.key(), record.value(), Long::sum);
 * }
 * }</pre>
 *
 * <p>Immutable as far as its key and its value are; may be passed between threads.
 *
 * @param key null for a record without a key
 * @param value null for a tombstone
 * @param record the raw record
 */
public record TypedConsumerRecord<K, V>(K key, V value, ConsumerRecord record) {

    public String topic() {
        return record.topic();
    }

    public int partition() {
        return record.partition();
    }

    public TopicPartition topicPartition() {
        return record.topicPartition();
    }

    public long offset() {
        return record.offset();
    }

    /**
     * Returns the create time or log append time, depending on the topic, in milliseconds since the epoch; -1 for none.
     */
    public long timestampMs() {
        return record.timestampMs();
    }

    public List<RecordHeader> headers() {
        return record.headers();
    }

    /** Returns the value of the last header with this name, or null; see {@link ConsumerRecord#header}. */
    public byte[] header(String name) {
        return record.header(name);
    }

    /** Returns the value of the last header with this name as UTF-8 text, or null. */
    public String headerText(String name) {
        return record.headerText(name);
    }
}
