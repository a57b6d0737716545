package io.lograft.broker.schema.registry;

import io.lograft.broker.decode.SchemaFormat;
import io.lograft.broker.schema.format.InvalidSchemaException;
import io.lograft.broker.schema.format.NamedSchemaText;
import io.lograft.broker.schema.format.ParsedSchema;
import io.lograft.broker.schema.format.SchemaLimits;
import io.lograft.broker.schema.format.parser.SchemaParser;
import io.lograft.broker.schema.registry.ParsedSchemaCache.Input;
import io.lograft.model.SchemaDefinition;
import io.lograft.model.SchemaReference;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.stream.Stream;

/**
 * Parses the registry's schemas together with their references, and caches the recently used ones. The cache never
 * affects a result. Thread-safe.
 */
public final class CachingSchemaParser {

    private static final int CHARS_MIN = 2 << 20;

    /**
     * A cached fingerprint. It is valid only for the same references, because an import can give a version another
     * schema.
     */
    private record Fingerprint(List<NamedSchemaText> references, String digest) {}

    private final ParsedSchemaCache cache;
    private final Map<SchemaRegistryRecord.Schema, Fingerprint> fingerprints =
            Collections.synchronizedMap(new WeakHashMap<>());

    /** Creates a parser with the minimum cache size. */
    public CachingSchemaParser() {
        this((long) CHARS_MIN * ParsedSchemaCache.BYTES_PER_CHAR);
    }

    public CachingSchemaParser(long bytesMax) {
        this.cache = new ParsedSchemaCache(bytesMax / ParsedSchemaCache.BYTES_PER_CHAR);
    }

    /** Returns the estimated heap of the cached schemas. */
    public long usedBytes() {
        return cache.usedBytes();
    }

    /** Throws {@link SchemaRegistryException} for an imported schema that cannot be parsed. */
    public ParsedSchema of(SchemaRegistryImage image, SchemaRegistryRecord.Schema schema) {
        try {
            return cache.of(input(image, schema.id().context(), schema.definition()));
        } catch (InvalidSchemaException invalid) {
            throw SchemaRegistryErrorCode.INVALID_SCHEMA.because(
                    "the stored schema " + schema.id().number() + " cannot be parsed: " + invalid.getMessage());
        }
    }

    /**
     * Returns a schema's fingerprint. It is empty for an unparsable schema, which then equals others only by its text.
     */
    String fingerprintOf(SchemaRegistryImage image, SchemaRegistryRecord.Schema schema) {
        try {
            List<NamedSchemaText> references =
                    input(image, schema.id().context(), schema.definition()).references();
            Fingerprint fingerprint = fingerprints.get(schema);
            if (fingerprint == null || !fingerprint.references.equals(references)) {
                fingerprint = new Fingerprint(references, of(image, schema).fingerprint());
                fingerprints.put(schema, fingerprint);
            }
            return fingerprint.digest;
        } catch (SchemaRegistryException unparsable) {
            return "";
        }
    }

    /** Parses a client's schema as strictly as a new version needs. */
    static ParsedSchema parseStrictly(SchemaRegistryImage image, String context, SchemaDefinition definition) {
        DataContractValidator.check(definition);
        Input input = input(image, context, definition);
        try {
            return SchemaParser.ofNew(input.format(), input.text(), input.references());
        } catch (InvalidSchemaException invalid) {
            throw refusal(invalid);
        }
    }

    /** Parses a client's schema as leniently as a stored one, which it may equal. */
    static ParsedSchema parseLeniently(SchemaRegistryImage image, String context, SchemaDefinition definition) {
        Input input = input(image, context, definition);
        try {
            return SchemaParser.ofStored(input.format(), input.text(), input.references());
        } catch (InvalidSchemaException invalid) {
            // The strict parser names a limit if the schema is past one.
            return parseStrictly(image, context, definition);
        }
    }

    static void checkSize(SchemaDefinition definition) {
        try {
            SchemaLimits.checkSize(definition.text());
        } catch (InvalidSchemaException tooLarge) {
            throw refusal(tooLarge);
        }
    }

    private static SchemaRegistryException refusal(InvalidSchemaException invalid) {
        return (invalid.isTooLarge() ? SchemaRegistryErrorCode.TOO_LARGE : SchemaRegistryErrorCode.INVALID_SCHEMA)
                .because("the schema is invalid: " + invalid.getMessage());
    }

    private static Input input(SchemaRegistryImage image, String context, SchemaDefinition definition) {
        SchemaFormat format = Stream.of(SchemaFormat.values())
                .filter(known -> known.name().equals(definition.type()))
                .findFirst()
                .orElseThrow(() -> SchemaRegistryErrorCode.INVALID_SCHEMA.because(
                        "the type '" + definition.type() + "' is none of AVRO, PROTOBUF and JSON"));
        List<NamedSchemaText> sources = new ArrayList<>();
        addReferences(image, context, definition, new HashSet<>(), sources);
        return new Input(format, definition.text(), List.copyOf(sources));
    }

    /** Each source comes after those that it refers to. Of a name's versions the first counts, as in Confluent's clients. */
    private static void addReferences(
            SchemaRegistryImage image,
            String context,
            SchemaDefinition definition,
            Set<Object> seen,
            List<NamedSchemaText> sources) {
        for (SchemaReference reference : definition.references()) {
            SubjectAndVersion name = SubjectAndVersion.of(reference, context);
            // Avro finds a type by the name in its text, so the references to two subjects may share a name.
            boolean isAvro = definition.type().equals(SchemaFormat.AVRO.name());
            if (!seen.add(isAvro ? List.of(reference.name(), name.subject()) : reference.name())) {
                continue;
            }
            if (seen.size() > SchemaLimits.REFERENCES_MAX) {
                throw SchemaRegistryErrorCode.INVALID_SCHEMA.because(
                        "the schema has more than " + SchemaLimits.REFERENCES_MAX + " references, counting theirs");
            }
            SchemaDefinition referred = image.version(name)
                    .map(version -> image.describe(version).definition())
                    .orElseThrow(() -> SchemaRegistryErrorCode.INVALID_SCHEMA.because(
                            "the schema refers to " + name + ", which does not exist; register that first"));
            addReferences(image, name.subject().context(), referred, seen, sources);
            sources.add(new NamedSchemaText(reference.name(), referred.text()));
        }
    }
}
