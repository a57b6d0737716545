package io.lograft.table.decode;

import io.lograft.broker.schema.format.ParsedSchema;
import io.lograft.broker.schema.format.PayloadDecodeException;
import io.lograft.broker.schema.format.SchemaEnvelope;
import io.lograft.broker.schema.format.avro.AvroSchema;
import io.lograft.broker.schema.format.json.JsonSchema;
import io.lograft.broker.schema.format.protobuf.ProtobufSchema;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.function.Supplier;

/** Decodes the record payloads of one schema into Iceberg column values. */
interface PayloadTableRowReader {
    /** The most JSON text that one part of a value may become. */
    int JSON_CHARS_MAX = 32 << 20;

    /** Throws if the payload is malformed. A field that does not fit its column becomes a flawed value. */
    DecodedTableRow read(SchemaEnvelope envelope) throws IOException;

    /** Decodes a payload that has no schema id. */
    default DecodedTableRow read(ByteBuffer payload) throws IOException {
        return read(envelopeOf(payload));
    }

    /** The empty rest of a header stands for the first message of a Protobuf schema. */
    static SchemaEnvelope envelopeOf(ByteBuffer payload) {
        return new SchemaEnvelope(0, null, ByteBuffer.allocate(0), payload);
    }

    static PayloadTableRowReader of(ParsedSchema schema, Supplier<IcebergStructLimiter> budgets)
            throws PayloadDecodeException {
        try {
            return switch (schema.format()) {
                case AVRO -> new AvroTableRowReader((AvroSchema) schema, budgets.get());
                case PROTOBUF -> new ProtobufTableRowReader((ProtobufSchema) schema, budgets);
                case JSON -> new JsonTableRowReader(((JsonSchema) schema).joined(), budgets.get());
            };
        } catch (IOException | RuntimeException odd) {
            throw new PayloadDecodeException(
                    "its schema cannot be mapped to columns: " + PayloadDecodeException.detail(odd));
        }
    }
}
