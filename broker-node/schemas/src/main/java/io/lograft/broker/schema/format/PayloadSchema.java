package io.lograft.broker.schema.format;

import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;

/** A parsed schema, which turns payloads into JSON. Immutable. */
public interface PayloadSchema {
    /** The JSON of a payload, and the name of its type. */
    record Rendering(String typeName, String json) {}

    /** Parses a stored Avro or Protobuf schema. Each reference comes after those that it refers to. */
    static PayloadSchema of(SchemaFormat format, String text, List<SchemaSource> references)
            throws InvalidSchemaException, DecodeException {
        return format == SchemaFormat.AVRO
                ? (AvroSchema) ParsedSchema.ofStored(format, text, references)
                : new ProtobufPayloads(
                        ProtoFiles.link(Stream.concat(references.stream(), Stream.of(new SchemaSource("", text)))
                                .toList()));
    }

    SchemaFormat format();

    /** Throws if the payload does not fit the schema to its last byte. */
    Rendering render(SchemaEnvelope envelope, int jsonCharsMax) throws IOException;
}
