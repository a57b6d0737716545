package io.lograft.broker.decode;

/**
 * The result of decoding a record's key or value with its registry schema. A {@code schemaId} is a number or a GUID.
 */
public sealed interface DecodedKeyOrValue {
    /** The part is null, or names no schema. */
    record Plain() implements DecodedKeyOrValue {}

    /**
     * The part was decoded.
     *
     * @param typeName the full name of the record or message type; empty if it has none
     * @param json JSON text on one line
     */
    record Decoded(String schemaId, SchemaFormat format, String typeName, String json) implements DecodedKeyOrValue {}

    /**
     * The part seems to name a schema, but could not be decoded.
     *
     * @param isRegistryFailure the registry is unreachable or refuses the request, so the record itself may be fine
     */
    record Undecoded(String schemaId, String reason, boolean isRegistryFailure) implements DecodedKeyOrValue {}
}
