package io.lograft.broker.schema.format.parser;

import io.lograft.broker.schema.format.AbandonedWork;
import io.lograft.broker.schema.format.DecodeException;
import io.lograft.broker.schema.format.InvalidSchemaException;
import io.lograft.broker.schema.format.ParsedSchema;
import io.lograft.broker.schema.format.ParsedSchema.Origin;
import io.lograft.broker.schema.format.PayloadSchema;
import io.lograft.broker.schema.format.SchemaFormat;
import io.lograft.broker.schema.format.SchemaLimits;
import io.lograft.broker.schema.format.SchemaSource;
import io.lograft.broker.schema.format.SharedImports;
import io.lograft.broker.schema.format.avro.AvroSchema;
import io.lograft.broker.schema.format.json.JsonPayloads;
import io.lograft.broker.schema.format.json.JsonSchema;
import io.lograft.broker.schema.format.protobuf.ProtobufSchema;
import java.util.List;

/**
 * Parses a schema of any format.
 *
 * <p>The {@code references} are the whole closure: each name once, and after those that it refers to. A Protobuf schema
 * is .proto text, or a {@code FileDescriptorProto} in Base64.
 */
public final class SchemaParser {
    private SchemaParser() {}

    /** Parses a stored schema as far as decoding needs it. JSON is readable without a schema. */
    public static PayloadSchema forDecoding(SchemaFormat format, String text, List<SchemaSource> references)
            throws InvalidSchemaException {
        return format == SchemaFormat.JSON ? new JsonPayloads() : (PayloadSchema) ofStored(format, text, references);
    }

    /** Parses a schema that is to be registered. It must be valid, and within the {@link SchemaLimits}. */
    public static ParsedSchema ofNew(SchemaFormat format, String text, List<SchemaSource> references)
            throws InvalidSchemaException {
        SchemaLimits.check(format, text, references);
        return parse(format, text, references, Origin.NEW, SharedImports.NONE);
    }

    /** Parses a schema that is stored, imported or looked up. It may have invalid defaults and names. */
    public static ParsedSchema ofStored(SchemaFormat format, String text, List<SchemaSource> references)
            throws InvalidSchemaException {
        return ofStored(format, text, references, SharedImports.NONE);
    }

    public static ParsedSchema ofStored(
            SchemaFormat format, String text, List<SchemaSource> references, SharedImports shared)
            throws InvalidSchemaException {
        return parse(format, text, references, Origin.STORED, shared);
    }

    private static ParsedSchema parse(
            SchemaFormat format, String text, List<SchemaSource> references, Origin origin, SharedImports shared)
            throws InvalidSchemaException {
        AbandonedWork.check();
        if (text.isBlank()) {
            throw new InvalidSchemaException("it is empty");
        }
        try {
            return switch (format) {
                case AVRO -> AvroSchema.parse(text, references, origin, shared);
                case PROTOBUF -> ProtobufSchema.parse(text, references, origin, shared);
                case JSON -> JsonSchema.parse(text, references, origin);
            };
        } catch (AbandonedWork stopped) {
            throw stopped;
        } catch (RuntimeException invalid) {
            // The libraries report bad schemas with unchecked exceptions of many kinds.
            throw new InvalidSchemaException(DecodeException.detail(invalid));
        } catch (StackOverflowError tooDeep) {
            // The libraries recurse, and have no limit of their own. They keep no state that could be left damaged.
            throw new InvalidSchemaException("it is nested too deeply");
        }
    }
}
