package io.lograft.broker.schema;

import io.lograft.broker.schema.format.DecodeException;
import io.lograft.broker.schema.format.PayloadSchema;
import io.lograft.broker.schema.format.RecordPart;
import io.lograft.broker.schema.format.SchemaEnvelope;
import io.lograft.client.ConsumerRecord;
import io.lograft.client.SchemaAdmin;
import io.lograft.record.RecordHeader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * Decodes Avro, Protobuf and JSON Schema keys and values to JSON, using a schema registry.
 *
 * <p>Thread-safe. A call blocks while a schema is fetched. Bad input is reported in the result, never as an exception.
 */
public final class RecordDecoder {
    private static final DecodedPart PLAIN = new DecodedPart.Plain();

    /** Field names make JSON larger than its payload. */
    private static final int JSON_CHARS_PER_BYTE = 64;

    private static final int JSON_CHARS_FREE = 1 << 20;
    private static final int GROWTH_OF_LARGEST = 4;

    private final SchemaCache schemas;
    private final int payloadBytesMax;

    /**
     * Creates a decoder that asks another registry.
     *
     * @param payloadBytesMax larger keys and values are not decoded
     * @param clockNs a monotonic clock, by which failures expire
     */
    public RecordDecoder(SchemaRegistry registry, int payloadBytesMax, LongSupplier clockNs) {
        this(new RestLookup(registry), payloadBytesMax, clockNs);
    }

    private RecordDecoder(SchemaLookup lookup, int payloadBytesMax, LongSupplier clockNs) {
        this.schemas = new SchemaCache(lookup, clockNs);
        this.payloadBytesMax = payloadBytesMax;
    }

    /** A decoder that asks the cluster's own registry. */
    public static RecordDecoder builtIn(SchemaAdmin schemas, int payloadBytesMax) {
        return new RecordDecoder(new BuiltInLookup(schemas), payloadBytesMax, System::nanoTime);
    }

    public DecodedPart key(ConsumerRecord record) {
        return decode(record.topic(), RecordPart.KEY, record.keyBuffer(), record.headers());
    }

    public DecodedPart value(ConsumerRecord record) {
        return decode(record.topic(), RecordPart.VALUE, record.valueBuffer(), record.headers());
    }

    /** Decodes bytes, which may be null. Their position does not change. */
    public DecodedPart decode(String topic, RecordPart part, ByteBuffer bytes, List<RecordHeader> headers) {
        Optional<SchemaEnvelope> found = bytes == null ? Optional.empty() : SchemaEnvelope.of(part, bytes, headers);
        if (found.isEmpty()) {
            return PLAIN;
        }
        SchemaEnvelope envelope = found.get();
        String id = envelope.schemaId();
        int size = envelope.payload().remaining();
        if (size > payloadBytesMax) {
            return new DecodedPart.Undecoded(
                    id, "it has " + size + " bytes, and at most " + payloadBytesMax + " are decoded", false);
        }
        try {
            return render(schemas.find(SchemaEnvelope.topicOf(topic, headers), part, envelope), envelope);
        } catch (IOException failure) {
            return new DecodedPart.Undecoded(id, failure.getMessage(), !(failure instanceof DecodeException));
        }
    }

    private DecodedPart render(PayloadSchema schema, SchemaEnvelope envelope) {
        long charsMax = JSON_CHARS_FREE
                + Math.min(
                        (long) envelope.payload().remaining() * JSON_CHARS_PER_BYTE,
                        (long) payloadBytesMax * GROWTH_OF_LARGEST);
        try {
            PayloadSchema.Rendering rendering = schema.render(envelope, Math.clamp(charsMax, 0, Integer.MAX_VALUE));
            return new DecodedPart.Decoded(
                    envelope.schemaId(), schema.format(), rendering.typeName(), rendering.json());
        } catch (IOException misfit) {
            return new DecodedPart.Undecoded(
                    envelope.schemaId(),
                    "it cannot be read by schema " + envelope.schemaId() + " (" + schema.format() + "): "
                            + DecodeException.detail(misfit),
                    false);
        }
    }
}
