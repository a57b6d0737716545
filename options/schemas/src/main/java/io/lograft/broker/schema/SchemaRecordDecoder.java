package io.lograft.broker.schema;

import io.lograft.broker.decode.DecodedKeyOrValue;
import io.lograft.broker.decode.KeyOrValue;
import io.lograft.broker.decode.RecordDecoder;
import io.lograft.broker.schema.format.PayloadDecodeException;
import io.lograft.broker.schema.format.PayloadJsonRenderer;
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
public final class SchemaRecordDecoder implements RecordDecoder {
    private static final DecodedKeyOrValue PLAIN = new DecodedKeyOrValue.Plain();

    /** Field names make JSON larger than its payload. */
    private static final int JSON_CHARS_PER_BYTE = 64;

    private static final int JSON_CHARS_FREE = 1 << 20;
    private static final int GROWTH_OF_LARGEST = 4;

    private final RecordDecoderSchemaCache schemas;
    private final int payloadBytesMax;

    /**
     * Creates a decoder that asks another registry.
     *
     * @param payloadBytesMax larger keys and values are not decoded
     * @param clockNs a monotonic clock, by which failures expire
     */
    public SchemaRecordDecoder(ExternalSchemaRegistry registry, int payloadBytesMax, LongSupplier clockNs) {
        this(new RestSchemaLookup(registry), payloadBytesMax, clockNs);
    }

    private SchemaRecordDecoder(SchemaLookup lookup, int payloadBytesMax, LongSupplier clockNs) {
        this.schemas = new RecordDecoderSchemaCache(lookup, clockNs);
        this.payloadBytesMax = payloadBytesMax;
    }

    /** A decoder that asks the cluster's own registry. */
    public static SchemaRecordDecoder builtIn(SchemaAdmin schemas, int payloadBytesMax) {
        return new SchemaRecordDecoder(new BuiltInRegistrySchemaLookup(schemas), payloadBytesMax, System::nanoTime);
    }

    @Override
    public DecodedKeyOrValue key(ConsumerRecord record) {
        return decode(record.topic(), KeyOrValue.KEY, record.keyBuffer(), record.headers());
    }

    @Override
    public DecodedKeyOrValue value(ConsumerRecord record) {
        return decode(record.topic(), KeyOrValue.VALUE, record.valueBuffer(), record.headers());
    }

    /** Decodes bytes, which may be null. Their position does not change. */
    public DecodedKeyOrValue decode(String topic, KeyOrValue part, ByteBuffer bytes, List<RecordHeader> headers) {
        Optional<SchemaEnvelope> found = bytes == null ? Optional.empty() : SchemaEnvelope.of(part, bytes, headers);
        if (found.isEmpty()) {
            return PLAIN;
        }
        SchemaEnvelope envelope = found.get();
        String id = envelope.schemaId();
        int size = envelope.payload().remaining();
        if (size > payloadBytesMax) {
            return new DecodedKeyOrValue.Undecoded(
                    id, "it has " + size + " bytes, and at most " + payloadBytesMax + " are decoded", false);
        }
        try {
            return render(schemas.find(SchemaEnvelope.topicOf(topic, headers), part, envelope), envelope);
        } catch (IOException failure) {
            return new DecodedKeyOrValue.Undecoded(
                    id, failure.getMessage(), !(failure instanceof PayloadDecodeException));
        }
    }

    private DecodedKeyOrValue render(PayloadJsonRenderer schema, SchemaEnvelope envelope) {
        long charsMax = JSON_CHARS_FREE
                + Math.min(
                        (long) envelope.payload().remaining() * JSON_CHARS_PER_BYTE,
                        (long) payloadBytesMax * GROWTH_OF_LARGEST);
        try {
            PayloadJsonRenderer.Rendering rendering =
                    schema.render(envelope, Math.clamp(charsMax, 0, Integer.MAX_VALUE));
            return new DecodedKeyOrValue.Decoded(
                    envelope.schemaId(), schema.format(), rendering.typeName(), rendering.json());
        } catch (IOException misfit) {
            return new DecodedKeyOrValue.Undecoded(
                    envelope.schemaId(),
                    "it cannot be read by schema " + envelope.schemaId() + " (" + schema.format() + "): "
                            + PayloadDecodeException.detail(misfit),
                    false);
        }
    }
}
