package io.lograft.broker.schema.format;

import io.lograft.record.RecordHeader;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * Confluent's wire format: a schema's id, and the payload.
 *
 * <p>The id is {@code 00} and an int32, or {@code 01} and a GUID. It is in a header, or else before the payload. For
 * Protobuf, the path to the message type follows the id.
 *
 * @param resource where the registry has the schema
 * @param afterIdInHeader the rest of the header; null if the id is a prefix
 */
public record SchemaEnvelope(String schemaId, String resource, ByteBuffer afterIdInHeader, ByteBuffer payload) {
    private static final byte NUMBER = 0;
    private static final byte GUID = 1;
    private static final int GUID_BYTES = 16;

    /** Empty if the part names no schema. */
    public static Optional<SchemaEnvelope> of(RecordPart part, ByteBuffer bytes, List<RecordHeader> headers) {
        for (RecordHeader header : headers.reversed()) {
            if (header.key().equals(part.header()) && header.value() != null) {
                ByteBuffer id = ByteBuffer.wrap(header.value());
                if (id.remaining() > GUID_BYTES && id.get(0) == GUID) {
                    String guid = new UUID(id.getLong(1), id.getLong(1 + Long.BYTES)).toString();
                    return Optional.of(new SchemaEnvelope(
                            guid, "/schemas/guids/" + guid, id.position(1 + GUID_BYTES), bytes.slice()));
                }
                return numbered(id, id, bytes.slice());
            }
        }
        ByteBuffer prefixed = bytes.slice();
        return numbered(prefixed, null, prefixed);
    }

    /** Moves {@code id} past the number. Registries count from 1, so a small big-endian long is no prefix. */
    private static Optional<SchemaEnvelope> numbered(ByteBuffer id, ByteBuffer afterIdInHeader, ByteBuffer payload) {
        if (id.remaining() <= Integer.BYTES || id.get() != NUMBER) {
            return Optional.empty();
        }
        int number = id.getInt();
        return number <= 0
                ? Optional.empty()
                : Optional.of(new SchemaEnvelope(
                        Integer.toString(number), "/schemas/ids/" + number, afterIdInHeader, payload));
    }
}
