package io.lograft.broker.schema.registry;

import io.lograft.broker.schema.format.InvalidSchemaException;
import io.lograft.broker.schema.format.ParsedSchema;
import io.lograft.broker.schema.format.SchemaFormat;
import io.lograft.broker.schema.format.SchemaLimits;
import io.lograft.broker.schema.format.SchemaSource;
import io.lograft.broker.schema.format.parser.SchemaParser;
import io.lograft.model.SchemaDefinition;
import io.lograft.model.SchemaReference;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.stream.Stream;

/**
 * Parses schemas together with the versions that they refer to, and keeps those that were used last. The result does
 * not depend on what is kept. Safe for use by several threads.
 */
public final class ParsedSchemas {
    /** A parsed schema takes about ten times its text. */
    private static final int CHARS_MAX = 2 << 20;

    private static final int ENTRY_CHARS = 100;

    private record Input(SchemaFormat format, String text, List<SchemaSource> references) {
        long chars() {
            return references.stream().mapToLong(one -> one.text().length()).sum() + text.length() + ENTRY_CHARS;
        }
    }

    /** Least recently used first. */
    private final LinkedHashMap<Input, ParsedSchema> kept = new LinkedHashMap<>(16, 0.75f, true);

    private final Map<RegistryRecord.Schema, String> meanings = Collections.synchronizedMap(new WeakHashMap<>());
    private long keptChars;

    /** Throws {@link RegistryException} for an imported schema that cannot be parsed. */
    public ParsedSchema of(RegistryImage image, RegistryRecord.Schema schema) {
        Input input = input(image, schema.id().context(), schema.definition());
        ParsedSchema known = find(input);
        if (known != null) {
            return known;
        }
        try {
            return keep(input, SchemaParser.ofStored(input.format(), input.text(), input.references()));
        } catch (InvalidSchemaException invalid) {
            throw RegistryFault.INVALID_SCHEMA.because(
                    "the stored schema " + schema.id().number() + " cannot be parsed: " + invalid.getMessage());
        }
    }

    /** Empty for a schema that cannot be parsed, which equals others only by its text. */
    String meaningOf(RegistryImage image, RegistryRecord.Schema schema) {
        String meaning = meanings.get(schema);
        if (meaning == null) {
            try {
                meaning = of(image, schema).meaning();
            } catch (RegistryException unparsable) {
                return "";
            }
            meanings.put(schema, meaning);
        }
        return meaning;
    }

    /** Parses a client's schema as strictly as a new version needs. */
    static ParsedSchema strictly(RegistryImage image, String context, SchemaDefinition definition) {
        Input input = input(image, context, definition);
        try {
            return SchemaParser.ofNew(input.format(), input.text(), input.references());
        } catch (InvalidSchemaException invalid) {
            throw refusal(invalid);
        }
    }

    /** Parses a client's schema as leniently as a stored one, which it may equal. */
    static ParsedSchema leniently(RegistryImage image, String context, SchemaDefinition definition) {
        Input input = input(image, context, definition);
        try {
            return SchemaParser.ofStored(input.format(), input.text(), input.references());
        } catch (InvalidSchemaException invalid) {
            // The strict parser names a limit if the schema is past one.
            return strictly(image, context, definition);
        }
    }

    private static RegistryException refusal(InvalidSchemaException invalid) {
        return (invalid.isTooLarge() ? RegistryFault.TOO_LARGE : RegistryFault.INVALID_SCHEMA)
                .because("the schema is invalid: " + invalid.getMessage());
    }

    private static Input input(RegistryImage image, String context, SchemaDefinition definition) {
        SchemaFormat format = Stream.of(SchemaFormat.values())
                .filter(known -> known.name().equals(definition.type()))
                .findFirst()
                .orElseThrow(() -> RegistryFault.INVALID_SCHEMA.because(
                        "the type '" + definition.type() + "' is none of AVRO, PROTOBUF and JSON"));
        List<SchemaSource> sources = new ArrayList<>();
        addReferences(image, context, definition, new HashSet<>(), sources);
        return new Input(format, definition.text(), List.copyOf(sources));
    }

    /** Each source comes after those that it refers to. */
    private static void addReferences(
            RegistryImage image,
            String context,
            SchemaDefinition definition,
            Set<List<Object>> seen,
            List<SchemaSource> sources) {
        for (SchemaReference reference : definition.references()) {
            VersionName name = VersionName.of(reference, context);
            if (!seen.add(List.of(reference.name(), name))) {
                continue;
            }
            if (seen.size() > SchemaLimits.REFERENCES_MAX) {
                throw RegistryFault.INVALID_SCHEMA.because(
                        "the schema has more than " + SchemaLimits.REFERENCES_MAX + " references, counting theirs");
            }
            SchemaDefinition referred = image.version(name)
                    .map(version -> image.describe(version).definition())
                    .orElseThrow(() -> RegistryFault.INVALID_SCHEMA.because(
                            "the schema refers to " + name + ", which does not exist; register that first"));
            addReferences(image, name.subject().context(), referred, seen, sources);
            sources.add(new SchemaSource(reference.name(), referred.text()));
        }
    }

    private synchronized ParsedSchema find(Input input) {
        return kept.get(input);
    }

    private synchronized ParsedSchema keep(Input input, ParsedSchema parsed) {
        keptChars += kept.put(input, parsed) == null ? input.chars() : 0;
        while (keptChars > CHARS_MAX && kept.size() > 1) {
            keptChars -= kept.pollFirstEntry().getKey().chars();
        }
        return parsed;
    }
}
