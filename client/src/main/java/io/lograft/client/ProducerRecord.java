package io.lograft.client;

import io.lograft.record.RecordHeader;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * A record to be written.
 *
 * <pre>{@code
 * producer.send(ProducerRecord.of("orders", "customer-7", "{\"total\": 12}"));
 * producer.send(ProducerRecord.of("orders", key, value).withPartition(3).withHeader("source", bytes));
 * producer.send(ProducerRecord.of("photos", jpeg).withTextKey("customer-7").withTextHeader("source", "web"));
 * producer.send(ProducerRecord.of("copy", read.key(), read.value()).withHeaders(read.headers()));
 * }</pre>
 *
 * <p>Immutable; the arrays are not copied until the record is sent, and must not change until then.
 */
public final class ProducerRecord {
    /**
     * Lets the client choose the partition: by the key's murmur2 hash, like Kafka's Java client, or in rotation without
     * a key.
     */
    public static final int ANY_PARTITION = -1;

    /** A special timestamp that stands for the time of sending. */
    public static final long NOW = -1;

    private static final String DELIVER_AT = "lograft-deliver-at";

    private final String topic;
    private final int partition;
    private final byte[] key;
    private final byte[] value;
    private final List<RecordHeader> headers;
    private final long timestampMs;
    private final long deliverAtMs;

    private ProducerRecord(
            String topic,
            int partition,
            byte[] key,
            byte[] value,
            List<RecordHeader> headers,
            long timestampMs,
            long deliverAtMs) {
        this.deliverAtMs = deliverAtMs;
        this.topic = Objects.requireNonNull(topic, "topic");
        this.partition = partition;
        this.key = key;
        this.value = value;
        this.headers = headers;
        this.timestampMs = timestampMs;
    }

    public String topic() {
        return topic;
    }

    /** Number of the partition, or {@link #ANY_PARTITION}. */
    public int partition() {
        return partition;
    }

    /** The key, or null; not a copy. */
    public byte[] key() {
        return key;
    }

    /** The value, or null for a tombstone; not a copy. */
    public byte[] value() {
        return value;
    }

    public List<RecordHeader> headers() {
        return headers;
    }

    /** Milliseconds since the epoch, or {@link #NOW}. */
    public long timestampMs() {
        return timestampMs;
    }

    /** Creates a record without a key. */
    public static ProducerRecord of(String topic, byte[] value) {
        return of(topic, null, value);
    }

    /** Creates a record with a key, which may be null. */
    public static ProducerRecord of(String topic, byte[] key, byte[] value) {
        return new ProducerRecord(topic, ANY_PARTITION, key, value, List.of(), NOW, 0);
    }

    /** Creates a record with a UTF-8 value and no key. */
    public static ProducerRecord of(String topic, String value) {
        return of(topic, null, utf8(value));
    }

    /** Creates a record with a UTF-8 key and value. Both may be null. */
    public static ProducerRecord of(String topic, String key, String value) {
        return of(topic, utf8(key), utf8(value));
    }

    /** Returns a copy with this key in UTF-8, or without a key for null. Use it for a text key with a binary value. */
    public ProducerRecord withTextKey(String text) {
        return new ProducerRecord(topic, partition, utf8(text), value, headers, timestampMs, deliverAtMs);
    }

    /** Returns a copy for this partition. Throws IllegalArgumentException if the number is negative. */
    public ProducerRecord withPartition(int number) {
        if (number < 0) {
            throw new IllegalArgumentException("partition " + number + " is negative");
        }
        return new ProducerRecord(topic, number, key, value, headers, timestampMs, deliverAtMs);
    }

    /**
     * Returns a copy with this timestamp, in milliseconds since the epoch. Throws IllegalArgumentException if it is
     * negative.
     */
    public ProducerRecord withTimestamp(long timeMs) {
        if (timeMs < 0) {
            throw new IllegalArgumentException("timestamp " + timeMs + " is negative");
        }
        return new ProducerRecord(topic, partition, key, value, headers, timeMs, deliverAtMs);
    }

    /** Returns a copy with this header added. Its value may be null. */
    public ProducerRecord withHeader(String name, byte[] headerValue) {
        return withHeaders(List.of(new RecordHeader(name, headerValue)));
    }

    /** Returns a copy with this header added, whose value is the text in UTF-8. The text may be null. */
    public ProducerRecord withTextHeader(String name, String text) {
        return withHeader(name, utf8(text));
    }

    /** Returns a copy with these headers added in their order, such as the {@link ConsumerRecord#headers}. */
    public ProducerRecord withHeaders(List<RecordHeader> added) {
        List<RecordHeader> more = new ArrayList<>(headers);
        more.addAll(added);
        return new ProducerRecord(topic, partition, key, value, List.copyOf(more), timestampMs, deliverAtMs);
    }

    /**
     * Returns a copy that queues deliver no earlier than this time. Ordinary consumers get it at once, with a header.
     * Sending fails with INVALID_REQUEST if the topic's retention would delete the record before it is due.
     */
    public ProducerRecord deliverAt(Instant time) {
        List<RecordHeader> more = new ArrayList<>(headers);
        more.removeIf(header -> header.key().equals(DELIVER_AT));
        long timeMs = Math.max(0, time.toEpochMilli());
        more.add(new RecordHeader(DELIVER_AT, utf8(Long.toString(timeMs))));
        return new ProducerRecord(topic, partition, key, value, List.copyOf(more), timestampMs, timeMs);
    }

    /** Returns a copy that queues deliver after this delay, counted from this call. See {@link #deliverAt}. */
    public ProducerRecord deliverAfter(Duration delay) {
        return deliverAt(Instant.now().plus(delay));
    }

    /** Returns a copy with this immutable list in place of its headers. */
    ProducerRecord withOnlyHeaders(List<RecordHeader> all) {
        return new ProducerRecord(topic, partition, key, value, all, timestampMs, deliverAtMs);
    }

    /** Returns the earliest delivery time, or 0 without a delay. */
    long deliverAtMs() {
        return deliverAtMs;
    }

    private static byte[] utf8(String text) {
        return text == null ? null : text.getBytes(StandardCharsets.UTF_8);
    }
}
