package io.lograft.broker.schema.format.parser;

import io.lograft.broker.decode.SchemaFormat;
import io.lograft.broker.schema.format.InvalidSchemaException;
import io.lograft.broker.schema.format.NamedSchemaText;
import io.lograft.broker.schema.format.ParsedSchema;
import io.lograft.broker.schema.format.ParsedSchema.Origin;
import io.lograft.broker.schema.format.ParsedSchemaReferenceCache;
import io.lograft.broker.schema.format.PayloadDecodeException;
import io.lograft.broker.schema.format.PayloadJsonRenderer;
import io.lograft.broker.schema.format.SchemaLimits;
import io.lograft.broker.schema.format.SchemaTaskTimeoutException;
import io.lograft.broker.schema.format.avro.AvroSchema;
import io.lograft.broker.schema.format.json.JsonPayloadMinifier;
import io.lograft.broker.schema.format.json.JsonSchema;
import io.lograft.broker.schema.format.protobuf.ProtobufSchema;
import java.util.List;

/**
 * Parses an Avro, Protobuf or JSON schema for the schema registry.
 *
 * <p>The {@code references} argument lists all schemas that are referenced, directly or indirectly. Each is listed
 * once, after the schemas that it refers to. A Protobuf schema is .proto text, or a {@code FileDescriptorProto} in
 * Base64.
 */
public final class SchemaParser {
    private SchemaParser() {}

    /** Parses a stored schema as far as decoding needs it. JSON is readable without a schema. */
    public static PayloadJsonRenderer forDecoding(SchemaFormat format, String text, List<NamedSchemaText> references)
            throws InvalidSchemaException {
        return format == SchemaFormat.JSON
                ? new JsonPayloadMinifier()
                : (PayloadJsonRenderer) ofStored(format, text, references);
    }

    /** Parses a schema that is to be registered. It must be valid, and within the {@link SchemaLimits}. */
    public static ParsedSchema ofNew(SchemaFormat format, String text, List<NamedSchemaText> references)
            throws InvalidSchemaException {
        SchemaLimits.check(format, text, references);
        return parse(format, text, references, Origin.NEW, ParsedSchemaReferenceCache.NONE);
    }

    /** Parses a schema that is stored, imported or looked up. It may have invalid defaults and names. */
    public static ParsedSchema ofStored(SchemaFormat format, String text, List<NamedSchemaText> references)
            throws InvalidSchemaException {
        return ofStored(format, text, references, ParsedSchemaReferenceCache.NONE);
    }

    public static ParsedSchema ofStored(
            SchemaFormat format, String text, List<NamedSchemaText> references, ParsedSchemaReferenceCache shared)
            throws InvalidSchemaException {
        return parse(format, text, references, Origin.STORED, shared);
    }

    private static ParsedSchema parse(
            SchemaFormat format,
            String text,
            List<NamedSchemaText> references,
            Origin origin,
            ParsedSchemaReferenceCache shared)
            throws InvalidSchemaException {
        SchemaTaskTimeoutException.throwIfInterrupted();
        if (text.isBlank()) {
            throw new InvalidSchemaException("it is empty");
        }
        try {
            return switch (format) {
                case AVRO -> AvroSchema.parse(text, references, origin, shared);
                case PROTOBUF -> ProtobufSchema.parse(text, references, origin, shared);
                case JSON -> JsonSchema.parse(text, references, origin);
            };
        } catch (SchemaTaskTimeoutException stopped) {
            throw stopped;
        } catch (RuntimeException invalid) {
            // The libraries report bad schemas with unchecked exceptions of many kinds.
            throw new InvalidSchemaException(PayloadDecodeException.detail(invalid));
        } catch (StackOverflowError tooDeep) {
            // The libraries recurse, and have no limit of their own. They keep no state that could be left damaged.
            throw new InvalidSchemaException("it is nested too deeply");
        }
    }
}
