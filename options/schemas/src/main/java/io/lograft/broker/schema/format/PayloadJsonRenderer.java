package io.lograft.broker.schema.format;

import io.lograft.broker.decode.SchemaFormat;
import java.io.IOException;

/** Renders record payloads as JSON, according to one parsed schema. Immutable. */
public interface PayloadJsonRenderer {
    /** The JSON of a payload, and the name of its type. */
    record Rendering(String typeName, String json) {}

    SchemaFormat format();

    /** Throws if the payload does not fit the schema to its last byte. */
    Rendering render(SchemaEnvelope envelope, int jsonCharsMax) throws IOException;
}
