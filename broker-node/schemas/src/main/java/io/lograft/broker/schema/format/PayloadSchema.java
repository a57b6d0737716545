package io.lograft.broker.schema.format;

import java.io.IOException;
import java.util.List;

/** A parsed schema, which turns payloads into JSON. Immutable. */
public interface PayloadSchema {
    /** The JSON of a payload, and the name of its type. */
    record Rendering(String typeName, String json) {}

    /** Parses a stored schema. Each reference comes after those that it refers to. JSON is readable without a schema. */
    static PayloadSchema of(SchemaFormat format, String text, List<SchemaSource> references)
            throws InvalidSchemaException {
        return format == SchemaFormat.JSON
                ? new JsonPayloads()
                : (PayloadSchema) ParsedSchema.ofStored(format, text, references);
    }

    SchemaFormat format();

    /** Throws if the payload does not fit the schema to its last byte. */
    Rendering render(SchemaEnvelope envelope, int jsonCharsMax) throws IOException;
}
