package io.lograft.broker.schema;

import java.io.IOException;

/** A parsed schema, which turns payloads into JSON. Immutable. */
interface PayloadSchema {
    /** The JSON of a payload, and the name of its type. */
    record Rendering(String typeName, String json) {}

    SchemaFormat format();

    /** Throws if the payload does not fit the schema to its last byte. */
    Rendering render(SchemaEnvelope envelope, int jsonCharsMax) throws IOException;

    /** Refuses bytes that the schema does not account for. */
    static void requireEnd(int bytesLeft) throws DecodeException {
        if (bytesLeft > 0) {
            throw new DecodeException(bytesLeft + " bytes are left after the last field");
        }
    }
}
