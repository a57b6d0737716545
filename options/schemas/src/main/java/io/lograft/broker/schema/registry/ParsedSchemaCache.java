package io.lograft.broker.schema.registry;

import io.lograft.broker.decode.SchemaFormat;
import io.lograft.broker.schema.format.InvalidSchemaException;
import io.lograft.broker.schema.format.NamedSchemaText;
import io.lograft.broker.schema.format.ParsedSchema;
import io.lograft.broker.schema.format.ParsedSchemaReferenceCache;
import io.lograft.broker.schema.format.parser.SchemaParser;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * A size-limited LRU cache of parsed schemas. A schema that several others import counts once toward the size, and is
 * evicted with the last schema that uses it. Thread-safe, and no lock is held while a schema is parsed.
 *
 * <p>Guava's cache gives each entry a fixed weight, so it cannot count a shared import once.
 */
final class ParsedSchemaCache {
    /** A parsed schema takes about ten times its text. */
    static final int BYTES_PER_CHAR = 10;

    private static final int ENTRY_CHARS = 100;

    /** All that a parsed schema depends on. */
    record Input(SchemaFormat format, String text, List<NamedSchemaText> references) {}

    /** Has either a schema or a failure, which would cost as much to find again. */
    private record CachedSchema(
            ParsedSchema schema, InvalidSchemaException failure, long chars, List<Shared> imports) {}

    private static final class Shared {
        private final Object key;
        private final Object value;
        private final int chars;
        private int userCount;

        Shared(Object key, Object value, int chars) {
            this.key = key;
            this.value = value;
            this.chars = chars;
        }
    }

    private final long charsMax;

    /** Least recently used first. */
    private final LinkedHashMap<Input, CachedSchema> kept = new LinkedHashMap<>(16, 0.75f, true);

    private final Map<Object, Shared> imports = new HashMap<>();
    private long keptChars;

    ParsedSchemaCache(long charsMax) {
        this.charsMax = charsMax;
    }

    ParsedSchema of(Input input) throws InvalidSchemaException {
        CachedSchema found = find(input);
        if (found == null) {
            found = keep(input, parse(input));
        }
        if (found.failure != null) {
            throw found.failure;
        }
        return found.schema;
    }

    synchronized long usedBytes() {
        return keptChars * BYTES_PER_CHAR;
    }

    private CachedSchema parse(Input input) {
        List<Shared> used = new ArrayList<>();
        ParsedSchemaReferenceCache sharing = new ParsedSchemaReferenceCache() {
            @Override
            public <T> T of(Object key, int chars, Class<T> type, Parsing<T> parsing) throws InvalidSchemaException {
                Shared known = findImport(key);
                used.add(known != null ? known : new Shared(key, parsing.run(), chars));
                return type.cast(used.getLast().value);
            }
        };
        long entryChars = ENTRY_CHARS * (1L + input.references.size());
        try {
            for (NamedSchemaText reference : input.references) {
                // The key keeps these texts, even after they are deleted from the registry.
                var unused = sharing.of(
                        List.of(reference), reference.text().length() / BYTES_PER_CHAR, String.class, reference::text);
            }
            ParsedSchema schema = SchemaParser.ofStored(input.format, input.text, input.references, sharing);
            return new CachedSchema(schema, null, entryChars + schema.ownChars(), used);
        } catch (InvalidSchemaException invalid) {
            return new CachedSchema(null, invalid, entryChars + input.text.length(), used);
        }
    }

    private synchronized CachedSchema find(Input input) {
        return kept.get(input);
    }

    private synchronized Shared findImport(Object key) {
        return imports.get(key);
    }

    private synchronized CachedSchema keep(Input input, CachedSchema parsed) {
        CachedSchema earlier = kept.putIfAbsent(input, parsed);
        if (earlier != null) {
            return earlier;
        }
        keptChars += parsed.chars;
        for (Shared one : parsed.imports) {
            if (one.userCount++ == 0) {
                imports.putIfAbsent(one.key, one);
                keptChars += one.chars;
            }
        }
        while (keptChars > charsMax && kept.size() > 1) {
            release(kept.pollFirstEntry().getValue());
        }
        return parsed;
    }

    private void release(CachedSchema dropped) {
        keptChars -= dropped.chars;
        for (Shared one : dropped.imports) {
            if (--one.userCount == 0) {
                imports.remove(one.key, one);
                keptChars -= one.chars;
            }
        }
    }
}
