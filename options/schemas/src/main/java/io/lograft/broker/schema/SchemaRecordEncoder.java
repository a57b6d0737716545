package io.lograft.broker.schema;

import io.lograft.broker.schema.format.ParsedSchema;
import io.lograft.broker.schema.format.PayloadDecodeException;
import io.lograft.broker.schema.format.SchemaEnvelope;
import io.lograft.client.SchemaAdmin;
import io.lograft.model.SchemaVersion;
import java.io.IOException;

/**
 * Turns JSON into a key or a value as Confluent's serializers write it. The inverse of {@link SchemaRecordDecoder}.
 * Immutable.
 */
public final class SchemaRecordEncoder {
    private final int id;
    private final ParsedSchema schema;
    private final String typeName;

    /** Creates an encoder for a schema that is parsed already, and has this id. */
    public SchemaRecordEncoder(int id, ParsedSchema schema, String typeName) {
        this.id = id;
        this.schema = schema;
        this.typeName = typeName;
    }

    /**
     * Creates an encoder for a schema version of the built-in registry, fetching its references.
     *
     * @param typeName the full name of a Protobuf message; empty for the first
     */
    public static SchemaRecordEncoder of(SchemaAdmin schemas, SchemaVersion version, String typeName)
            throws IOException {
        return new SchemaRecordEncoder(
                version.id(),
                new SchemaLoader(new BuiltInRegistrySchemaLookup(schemas), System::nanoTime).forEncoding(version),
                typeName);
    }

    /** Throws, with the field and the reason, if the JSON does not fit the schema. */
    public byte[] encode(String json) throws IOException {
        try {
            return SchemaEnvelope.prefixed(id, schema.payloadOf(json, typeName));
        } catch (IOException misfit) {
            throw new PayloadDecodeException("does not fit schema " + id + ": " + misfit.getMessage());
        }
    }
}
