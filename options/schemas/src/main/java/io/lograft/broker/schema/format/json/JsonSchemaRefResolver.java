package io.lograft.broker.schema.format.json;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.networknt.schema.dialect.Dialects;
import io.lograft.broker.schema.format.InvalidSchemaException;
import io.lograft.broker.schema.format.NamedSchemaText;
import io.lograft.broker.schema.format.PayloadDecodeException;
import io.lograft.broker.schema.format.SchemaTaskTimeoutException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Resolves the references in a JSON Schema, using the names, ids and anchors of its documents. It never fetches a URL.
 */
final class JsonSchemaRefResolver {
    /**
     * A document, or a part of one that has its own id.
     *
     * @param dynamicAnchors the empty name stands for {@code $recursiveAnchor}
     */
    record Resource(String base, JsonSchemaDraftVersion draft, Map<String, Target> dynamicAnchors) {}

    /** A schema that is referred to. Its address is the same in all versions of a document. */
    record Target(String address, JsonNode schema) {}

    private static final Pattern METASCHEMA =
            Pattern.compile("https?://json-schema\\.org(/draft[-/][\\d-]+/(schema|meta/[a-z-]+))");

    private record Use(JsonNode schema, String ref) {}

    /** Documents by their names and ids, and anchors by {@code DOCUMENT#ANCHOR}. */
    private final Map<String, JsonNode> named = new HashMap<>();

    private final IdentityHashMap<JsonNode, Resource> homes = new IdentityHashMap<>();
    private final Deque<Use> unchecked = new ArrayDeque<>();
    private final Set<String> patterns = new HashSet<>();

    /** A reference without {@code $schema} has the draft of the root. */
    JsonSchemaRefResolver(JsonNode root, JsonSchemaDraftVersion draft, List<NamedSchemaText> references)
            throws IOException {
        for (NamedSchemaText reference : references) {
            addDocument(withoutFragment(reference.name()), JsonTreeParser.schema(reference.text()), draft);
        }
        addDocument("", root, draft);
    }

    Resource resourceOf(JsonNode schema) {
        return homes.get(schema);
    }

    /** Returns the target of a reference that appears in the given schema, or empty if it cannot be resolved. */
    Optional<Target> find(JsonNode schema, String ref) {
        String base = resourceOf(schema).base;
        String written = withoutFragment(ref);
        String absolute = written.isEmpty() ? base : resolved(base, written);
        addIfMetaschema(absolute);
        JsonNode document = named.getOrDefault(absolute, named.get(written));
        if (!(document instanceof ObjectNode)) {
            return Optional.ofNullable(document)
                    .filter(JsonNode::isBoolean)
                    .map(whole -> new Target(whole.asText(), whole));
        }
        String fragment = fragment(ref);
        JsonNode target = (fragment.isEmpty() || fragment.startsWith("/"))
                ? document.at(fragment)
                : named.get(resourceOf(document).base + "#" + fragment);
        if (target == null || !(target.isObject() || target.isBoolean())) {
            return Optional.empty();
        }
        // A pointer may lead below a keyword that no draft has.
        visit(target, resourceOf(document));
        return Optional.of(new Target(resourceOf(document).base + "#" + fragment, target));
    }

    /** Throws for a reference that leads nowhere and for an invalid pattern, even in a part that is not used. */
    void check() throws InvalidSchemaException {
        while (!unchecked.isEmpty()) {
            Use use = unchecked.removeFirst();
            if (find(use.schema, use.ref).isEmpty()) {
                throw new InvalidSchemaException("its $ref '" + PayloadDecodeException.shortened(use.ref)
                        + "' leads nowhere; no URL is fetched, so register that schema and name it in the references");
            }
        }
        for (String pattern : patterns) {
            try {
                JsonSchemaRegexCompiler.compile(pattern);
            } catch (IllegalArgumentException invalid) {
                throw new InvalidSchemaException("its pattern '" + PayloadDecodeException.shortened(pattern)
                        + "' is invalid or not supported: " + PayloadDecodeException.detail(invalid));
            }
        }
    }

    /** The validator's jar has the schemas of the drafts. */
    private void addIfMetaschema(String address) {
        Matcher known = METASCHEMA.matcher(address);
        if (named.containsKey(address) || !known.matches()) {
            return;
        }
        try (InputStream text = Dialects.class.getResourceAsStream(known.group(1))) {
            if (text != null) {
                addDocument(
                        address,
                        JsonTreeParser.schema(new String(text.readAllBytes(), StandardCharsets.UTF_8)),
                        JsonSchemaDraftVersion.V7);
            }
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }

    private void addDocument(String name, JsonNode document, JsonSchemaDraftVersion draft) {
        named.put(name, document);
        visit(document, new Resource(name, JsonSchemaDraftVersion.of(document, draft), new TreeMap<>()));
    }

    private void visit(JsonNode schema, Resource outer) {
        SchemaTaskTimeoutException.throwIfInterrupted();
        if (schema.isArray()) {
            schema.forEach(element -> visit(element, outer));
        } else if (schema.isObject() && !homes.containsKey(schema)) {
            Resource home = registerNames(schema, outer);
            homes.put(schema, home);
            JsonSchemaDraftVersion.REFERRING.stream()
                    .filter(schema::has)
                    .forEach(keyword ->
                            unchecked.add(new Use(schema, schema.get(keyword).asText())));
            if (schema.path("pattern").isTextual()) {
                patterns.add(schema.get("pattern").asText());
            }
            schema.path("patternProperties").fieldNames().forEachRemaining(patterns::add);
            JsonSchemaDraftVersion.WITH_SCHEMAS.forEach(keyword -> visit(schema.path(keyword), home));
            JsonSchemaDraftVersion.WITH_NAMED_SCHEMAS.forEach(
                    keyword -> schema.path(keyword).forEach(inner -> visit(inner, home)));
        }
    }

    /** Notes the schema's id and anchors. Returns the resource that it belongs to. */
    private Resource registerNames(JsonNode schema, Resource outer) {
        Resource home = outer;
        String id = schema.path(schema.has("$id") ? "$id" : "id").asText("");
        if (!withoutFragment(id).isEmpty()) {
            home = new Resource(
                    resolved(outer.base, withoutFragment(id)),
                    JsonSchemaDraftVersion.of(schema, outer.draft),
                    new TreeMap<>());
            named.putIfAbsent(home.base, schema);
        }
        String dynamic = schema.path("$dynamicAnchor").asText("");
        for (String anchor : List.of(fragment(id), schema.path("$anchor").asText(""), dynamic)) {
            if (!anchor.isEmpty()) {
                named.put(home.base + "#" + anchor, schema);
            }
        }
        if (!dynamic.isEmpty() || schema.path("$recursiveAnchor").booleanValue()) {
            home.dynamicAnchors.putIfAbsent(dynamic, new Target(home.base + "#" + dynamic, schema));
        }
        return home;
    }

    private static String resolved(String base, String relative) {
        try {
            return URI.create(base).resolve(relative).toString();
        } catch (IllegalArgumentException noUri) {
            // The name of a reference may be any text.
            return relative;
        }
    }

    private static String withoutFragment(String ref) {
        return ref.contains("#") ? ref.substring(0, ref.indexOf('#')) : ref;
    }

    static String fragment(String ref) {
        String encoded = ref.contains("#") ? ref.substring(ref.indexOf('#') + 1) : "";
        return URLDecoder.decode(
                encoded.replace("+", "%2B").replaceAll("%(?!\\p{XDigit}{2})", "%25"), StandardCharsets.UTF_8);
    }
}
