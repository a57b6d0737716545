package io.lograft.client;

import io.lograft.client.transport.ClientTracer;
import io.lograft.model.TopicPartition;
import io.lograft.record.BatchHeader;
import io.lograft.record.DecodedRecord;
import io.lograft.record.RecordHeader;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * A record that a consumer has read.
 *
 * <pre>{@code
 * for (ConsumerRecord record : consumer.poll(Duration.ofSeconds(1))) {
 *     System.out.println(record.offset() + ": " + record.valueText());
 * }
 * }</pre>
 *
 * <p>Immutable and thread-safe. The record refers to its batch, and keeps that in memory. {@link #key} and
 * {@link #value} copy their bytes at each call; the methods that return buffers do not.
 */
public final class ConsumerRecord {
    private final TopicPartition topicPartition;
    private final DecodedRecord record;
    private final BatchHeader batch;

    ConsumerRecord(TopicPartition topicPartition, DecodedRecord record, BatchHeader batch) {
        this.batch = batch;
        this.topicPartition = topicPartition;
        this.record = record;
    }

    public String topic() {
        return topicPartition.topic();
    }

    public int partition() {
        return topicPartition.partition();
    }

    public TopicPartition topicPartition() {
        return topicPartition;
    }

    /** Returns true if the broker set the record's timestamp, and false if the producer did. */
    public boolean isLogAppendTime() {
        return batch.isLogAppendTime();
    }

    /** The epoch of the leader that appended the record. */
    public int leaderEpoch() {
        return batch.leaderEpoch();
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

    public boolean hasKey() {
        return record.hasKey();
    }

    /** Returns whether the record has a value. A tombstone has none. */
    public boolean hasValue() {
        return record.hasValue();
    }

    /** A copy of the key, or null. */
    public byte[] key() {
        return record.key();
    }

    /** A copy of the value, or null. */
    public byte[] value() {
        return record.value();
    }

    /** Returns a read-only view of the key, or null. */
    public ByteBuffer keyBuffer() {
        return record.keyBuffer();
    }

    /** Returns a read-only view of the value, or null. */
    public ByteBuffer valueBuffer() {
        return record.valueBuffer();
    }

    /** Size of the key in bytes, -1 for none. */
    public int keySizeBytes() {
        return record.keySizeBytes();
    }

    /** Size of the value in bytes, -1 for none. */
    public int valueSizeBytes() {
        return record.valueSizeBytes();
    }

    /** The key as UTF-8 text, or null. */
    public String keyText() {
        return text(record.key());
    }

    /** The value as UTF-8 text, or null. */
    public String valueText() {
        return text(record.value());
    }

    public List<RecordHeader> headers() {
        return record.headers();
    }

    /**
     * Returns the value of the last header with this name. It is null if there is no such header, or if that has no
     * value. {@link #headers} tells these cases apart.
     */
    public byte[] header(String name) {
        List<RecordHeader> headers = record.headers();
        for (int i = headers.size() - 1; i >= 0; i--) {
            if (headers.get(i).key().equals(name)) {
                return headers.get(i).value();
            }
        }
        return null;
    }

    /** Returns the value of the last header with this name as UTF-8 text, or null; see {@link #header}. */
    public String headerText(String name) {
        return text(header(name));
    }

    /** Describes the record for the span of its handler. */
    ClientTracer.Received received(String group) {
        return new ClientTracer.Received(topicPartition, offset(), headers(), group, ClientTracer.Received.NO_ATTEMPT);
    }

    /** For example {@code orders-3@42}. */
    @Override
    public String toString() {
        return topicPartition + "@" + record.offset();
    }

    private static String text(byte[] bytes) {
        return bytes == null ? null : new String(bytes, StandardCharsets.UTF_8);
    }
}
