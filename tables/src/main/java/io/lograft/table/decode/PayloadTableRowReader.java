package io.lograft.table.decode;

import io.lograft.broker.schema.format.ParsedSchema;
import io.lograft.broker.schema.format.SchemaEnvelope;
import io.lograft.broker.schema.format.avro.AvroSchema;
import io.lograft.broker.schema.format.json.JsonSchema;
import io.lograft.broker.schema.format.protobuf.ProtobufSchema;
import java.io.IOException;

/** Decodes the record payloads of one schema into Iceberg column values. */
interface PayloadTableRowReader {
    /** The most JSON text that one part of a value may become. */
    int JSON_CHARS_MAX = 32 << 20;

    /** Throws if the payload does not fit the schema, or a value does not fit its column. */
    DecodedTableRow read(SchemaEnvelope envelope) throws IOException;

    static PayloadTableRowReader of(ParsedSchema schema) {
        return switch (schema.format()) {
            case AVRO -> new AvroTableRowReader((AvroSchema) schema);
            case PROTOBUF -> new ProtobufTableRowReader((ProtobufSchema) schema);
            case JSON -> new JsonTableRowReader((JsonSchema) schema);
        };
    }
}
