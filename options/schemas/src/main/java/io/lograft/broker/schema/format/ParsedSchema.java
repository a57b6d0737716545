package io.lograft.broker.schema.format;

import io.lograft.broker.decode.SchemaFormat;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;

/**
 * A parsed Avro, Protobuf or JSON schema with its references resolved. It can validate payloads and check
 * compatibility. Immutable and thread-safe.
 */
public abstract class ParsedSchema {
    /**
     * Whether a schema is being registered or is already stored. A stored one is parsed leniently, because it may come
     * from a registry that checked less.
     */
    public enum Origin {
        NEW,
        STORED
    }

    protected ParsedSchema() {}

    public abstract SchemaFormat format();

    /**
     * A digest that is equal for two schemas of one format if they mean the same, however they are written. It may
     * change with a release, so it must not be stored. Compare the lists of references beside it.
     */
    public abstract String fingerprint();

    /** Returns the text to store and serve. That is the submitted text, unless clients need an equivalent form. */
    public abstract String text();

    /** How much text this object stands for, without its {@link ParsedSchemaReferenceCache}. */
    public int ownChars() {
        return text().length();
    }

    /**
     * The text in the form that the API's parameter {@code format} names: {@code serialized} for a Protobuf
     * descriptor, or {@code resolved} for Avro with its references inlined. Any other form gives {@link #text()}.
     */
    public abstract String textIn(String form);

    /** The full name of the Avro record, of the first Protobuf message, or the JSON Schema's title. May be empty. */
    public abstract String recordName();

    /** The name of the type that this payload has. A Protobuf record says which of the schema's messages it is. */
    public String recordName(SchemaEnvelope envelope) throws IOException {
        return recordName();
    }

    /** Throws, with the field and the reason, unless the payload fits the schema to its last byte. */
    public abstract void check(SchemaEnvelope envelope) throws IOException;

    /**
     * Encodes JSON, as {@link PayloadJsonRenderer} writes it, to what follows the schema's id in a record.
     *
     * @param typeName the full name of a Protobuf message; empty for the first
     */
    public abstract byte[] payloadOf(String json, String typeName) throws IOException;

    /** Throws if {@link #payloadOf} would refuse this type's name, whatever the JSON. */
    public void checkTypeName(String typeName) throws IOException {
        // Only Protobuf has several types to choose from.
    }

    /** Returns the issues that this schema has in reading records of {@code writer}, which has the same format. */
    protected abstract SchemaCompatibilityIssues checkCanRead(ParsedSchema writer, SchemaComparisonContext comparison);

    public static String digest(String canonical) {
        try {
            return HexFormat.of()
                    .formatHex(MessageDigest.getInstance("SHA-256").digest(canonical.getBytes(StandardCharsets.UTF_8)));
        } catch (NoSuchAlgorithmException missing) {
            throw new IllegalStateException("every JDK has SHA-256", missing);
        }
    }
}
