package io.lograft.broker.schema.format.avro;

import io.lograft.broker.schema.format.CanonicalJson;
import io.lograft.broker.schema.format.InvalidSchemaException;
import io.lograft.broker.schema.format.NamedSchemaText;
import io.lograft.broker.schema.format.ParsedSchema.Origin;
import io.lograft.broker.schema.format.ParsedSchemaReferenceCache;
import io.lograft.broker.schema.format.SchemaTaskTimeoutException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.apache.avro.NameValidator;
import org.apache.avro.ParseContext;
import org.apache.avro.Schema;
import org.apache.avro.util.SchemaResolver;

/**
 * Parses Avro schemas with their references. It removes or rejects what only Avro's Java library accepts, such as
 * comments, so that clients in other languages can use the schemas.
 */
public final class AvroSchemaParser {
    private static final Pattern STRING_OR_COMMENT =
            Pattern.compile("(?s)\"(?:[^\"\\\\]++|\\\\.)*+\"?|//[^\\r\\n]*+|/\\*.*?(?:\\*/|\\z)");

    /**
     * A parsed text.
     *
     * @param named the types that it defines or uses
     * @param undefined the names that it uses before their definition, if they have one
     * @param recursive the records that have a stand-in where they contain themselves
     */
    record Types(Schema root, Map<String, Schema> named, List<String> undefined, List<String> recursive) {
        boolean isLinked() {
            return undefined.isEmpty() && recursive.isEmpty();
        }
    }

    private AvroSchemaParser() {}

    /** Removes comments, which JSON does not have. The lines keep their numbers. */
    public static String stripComments(String text) {
        if (!text.contains("//") && !text.contains("/*")) {
            return text;
        }
        return STRING_OR_COMMENT
                .matcher(text)
                .replaceAll(found ->
                        found.group().startsWith("\"") ? "$0" : found.group().replaceAll("[^\\r\\n]", ""));
    }

    /**
     * Parses a schema that reuses the type objects of the cached imports. Returns empty if placeholders remain, which
     * only copying resolves.
     */
    static Optional<Schema> parseWithSharedTypes(
            String text, List<NamedSchemaText> references, Origin origin, ParsedSchemaReferenceCache shared)
            throws InvalidSchemaException {
        List<Schema> known = new ArrayList<>();
        List<String> earlier = new ArrayList<>();
        for (NamedSchemaText reference : references) {
            String source = reference.text();
            earlier.add(source);
            Types types =
                    shared.of(source, source.length(), Types.class, () -> parse(source, List.of(), Origin.STORED));
            if (!types.undefined.isEmpty()) {
                types = shared.of(
                        List.copyOf(earlier), source.length(), Types.class, () -> parse(source, known, Origin.STORED));
            }
            if (!types.isLinked()) {
                return Optional.empty();
            }
            known.addAll(types.named.values());
        }
        Types own = parse(text, known, origin);
        if (origin == Origin.NEW && !own.undefined.isEmpty()) {
            throw new InvalidSchemaException("the type " + own.undefined.getFirst()
                    + " is undefined; define it where it is first used, or name it in the references");
        }
        return own.isLinked() ? Optional.of(own.root) : Optional.empty();
    }

    /**
     * Parses a schema with its own copies of the imported types. This also resolves a type that is defined after its
     * use.
     */
    static Schema parseWithCopiedTypes(String text, List<NamedSchemaText> references, Origin origin) {
        Schema.Parser parser = origin == Origin.NEW
                ? new Schema.Parser()
                : new Schema.Parser(NameValidator.NO_VALIDATION).setValidateDefaults(false);
        for (NamedSchemaText reference : references) {
            SchemaTaskTimeoutException.throwIfInterrupted();
            parser.parse(CanonicalJson.unescapeSurrogates(reference.text()));
        }
        return parser.parse(CanonicalJson.unescapeSurrogates(text));
    }

    private static Types parse(String text, List<Schema> known, Origin origin) {
        SchemaTaskTimeoutException.throwIfInterrupted();
        ParseContext context =
                new ParseContext(origin == Origin.NEW ? NameValidator.UTF_VALIDATOR : NameValidator.NO_VALIDATION);
        known.forEach(context::put);
        Schema root = new Schema.Parser(context)
                .setValidateDefaults(origin == Origin.NEW)
                .parseInternal(CanonicalJson.unescapeSurrogates(text));
        Types types = typesOf(root);
        return (known.isEmpty() && types.undefined.isEmpty() && !types.isLinked())
                ? typesOf(parseWithCopiedTypes(text, List.of(), origin))
                : types;
    }

    private static Types typesOf(Schema root) {
        Types types = new Types(root, new LinkedHashMap<>(), new ArrayList<>(), new ArrayList<>());
        collect(root, types);
        return types;
    }

    private static void collect(Schema type, Types into) {
        switch (type.getType()) {
            case RECORD -> {
                if (SchemaResolver.isUnresolvedSchema(type)) {
                    String name = SchemaResolver.getUnresolvedSchemaName(type);
                    (into.named.containsKey(name) ? into.recursive : into.undefined).add(name);
                } else if (into.named.putIfAbsent(type.getFullName(), type) == null) {
                    type.getFields().forEach(field -> collect(field.schema(), into));
                }
            }
            case ENUM, FIXED -> into.named.putIfAbsent(type.getFullName(), type);
            case ARRAY -> collect(type.getElementType(), into);
            case MAP -> collect(type.getValueType(), into);
            case UNION -> type.getTypes().forEach(branch -> collect(branch, into));
            default -> {}
        }
    }
}
