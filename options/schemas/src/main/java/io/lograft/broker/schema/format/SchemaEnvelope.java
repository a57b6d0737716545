package io.lograft.broker.schema.format;

import io.lograft.broker.decode.KeyOrValue;
import io.lograft.record.RecordHeader;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.regex.Pattern;

/**
 * A record's key or value in Confluent's Schema Registry wire format, split into the schema id and the payload.
 *
 * <p>A numeric id is encoded as the byte {@code 00} and an int32, either in a record header or as a prefix of the
 * payload. An id can also be a GUID, which follows the byte {@code 01} and occurs only in a header. For Protobuf, the
 * id is followed by the path to the message type within the schema.
 *
 * @param number the numeric id; 0 if the id is a GUID
 * @param guid null if the id is a number
 * @param afterIdInHeader the header's bytes after the id; null if the id is a prefix of the payload
 */
public record SchemaEnvelope(int number, UUID guid, ByteBuffer afterIdInHeader, ByteBuffer payload) {
    /** The headers that name a dead letter's original topic, for queues, Kafka Connect and Kafka Streams. */
    private static final Set<String> ORIGIN_HEADERS =
            Set.of("__dlq.errors.topic", "__connect.errors.topic", "__streams.errors.topic");

    private static final Pattern TOPIC = Pattern.compile("[\\w.-]{1,249}");
    private static final byte NUMBER = 0;
    private static final byte GUID = 1;
    private static final int PREFIX_BYTES = 1 + Integer.BYTES;
    private static final int GUID_BYTES = 16;
    private static final VarHandle BIG_ENDIAN_INT =
            MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);

    /** Splits a key or value into schema id and payload. Returns empty if it has no schema id. */
    public static Optional<SchemaEnvelope> of(KeyOrValue part, ByteBuffer bytes, List<RecordHeader> headers) {
        for (int index = headers.size() - 1; index >= 0; index--) {
            RecordHeader header = headers.get(index);
            if (header.key().equals(part.header()) && header.value() != null) {
                return ofHeader(ByteBuffer.wrap(header.value()), bytes.slice());
            }
        }
        int number = numberIn(bytes);
        return number <= 0 ? Optional.empty() : Optional.of(new SchemaEnvelope(number, null, null, afterNumber(bytes)));
    }

    /** The topic whose subjects tell the context of a record's ids. For a dead letter it is the one that it came from. */
    public static String topicOf(String topic, List<RecordHeader> headers) {
        for (RecordHeader header : headers.reversed()) {
            if (ORIGIN_HEADERS.contains(header.key()) && header.value() != null) {
                String origin = new String(header.value(), StandardCharsets.UTF_8);
                return TOPIC.matcher(origin).matches() ? origin : topic;
            }
        }
        return topic;
    }

    private static Optional<SchemaEnvelope> ofHeader(ByteBuffer id, ByteBuffer payload) {
        if (id.remaining() > GUID_BYTES && id.get(0) == GUID) {
            UUID guid = new UUID(id.getLong(1), id.getLong(1 + Long.BYTES));
            return Optional.of(new SchemaEnvelope(0, guid, id.position(1 + GUID_BYTES), payload));
        }
        int number = numberIn(id);
        return number <= 0 ? Optional.empty() : Optional.of(new SchemaEnvelope(number, null, afterNumber(id), payload));
    }

    /** Not positive if there is none. Registries count from 1, so a small big-endian long is no prefix. */
    private static int numberIn(ByteBuffer bytes) {
        return (bytes.remaining() < PREFIX_BYTES || bytes.get(bytes.position()) != NUMBER)
                ? 0
                : bytes.getInt(bytes.position() + 1);
    }

    private static ByteBuffer afterNumber(ByteBuffer bytes) {
        return bytes.slice(bytes.position() + PREFIX_BYTES, bytes.remaining() - PREFIX_BYTES);
    }

    /** Returns the payload prefixed with the magic byte and the schema id. */
    public static byte[] prefixed(int number, byte[] payload) {
        return ByteBuffer.allocate(PREFIX_BYTES + payload.length)
                .put(NUMBER)
                .putInt(number)
                .put(payload)
                .array();
    }

    /** The number or the GUID. */
    public String schemaId() {
        return guid == null ? Integer.toString(number) : guid.toString();
    }

    /**
     * Returns true if the given range of the array begins with the magic byte and this envelope's numeric schema id.
     */
    public boolean isPrefixOf(byte[] bytes, int position, int size) {
        return guid == null
                && size >= PREFIX_BYTES
                && bytes[position] == NUMBER
                && (int) BIG_ENDIAN_INT.get(bytes, position + 1) == number;
    }

    public boolean hasIdOf(SchemaEnvelope other) {
        return number == other.number && Objects.equals(guid, other.guid);
    }
}
