package io.lograft.broker.schema.format.json;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.lograft.broker.schema.format.SchemaSource;
import java.io.IOException;
import java.net.URI;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Joins a JSON Schema and its references into one document, in which each {@code $ref} points into a table of targets.
 * So nothing that reads the result has a URL to fetch.
 */
final class JsonDocuments {
    static final ObjectMapper SCHEMAS = new ObjectMapper().enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS);

    private static final String TARGETS = "$defs";
    private static final String POINTER = "#/" + TARGETS + "/";

    /** The keywords whose value is a schema, or an array of schemas. */
    private static final List<String> WITH_SCHEMAS =
            List.of(("additionalItems additionalProperties allOf anyOf contains"
                            + " else if items not oneOf prefixItems propertyNames then unevaluatedItems unevaluatedProperties")
                    .split(" ", -1));

    private static final List<String> WITH_NAMED_SCHEMAS =
            List.of("$defs", "definitions", "dependencies", "dependentSchemas", "patternProperties", "properties");

    private record Use(ObjectNode schema, String ref, String base) {}

    /** Documents by their names and ids, and anchors by {@code DOCUMENT#ANCHOR}. */
    private final Map<String, JsonNode> named = new HashMap<>();

    private final Set<JsonNode> visited = Collections.newSetFromMap(new IdentityHashMap<>());
    private final Deque<Use> unresolved = new ArrayDeque<>();
    private final IdentityHashMap<JsonNode, String> pointers = new IdentityHashMap<>();
    private final ObjectNode joined = SCHEMAS.createObjectNode();
    private final ObjectNode targets = joined.putObject(TARGETS);
    private final List<String> missing = new ArrayList<>();
    private final Set<String> patterns = new HashSet<>();

    /** Changes {@code root}. A {@code $ref} without a target then allows any value. */
    JsonDocuments(JsonNode root, List<SchemaSource> references) throws IOException {
        for (SchemaSource reference : references) {
            addDocument(reference.name(), SCHEMAS.readTree(reference.text()));
        }
        addDocument("", root);
        joined.put("$ref", pointerTo(root));
        while (!unresolved.isEmpty()) {
            resolve(unresolved.removeFirst());
        }
    }

    JsonNode joined() {
        return joined;
    }

    /** The schema that the {@code $ref} of this one stands for. */
    JsonNode target(JsonNode schema) {
        return targets.path(schema.get("$ref").asText().substring(POINTER.length()));
    }

    /** The values of {@code $ref} that have no target. */
    List<String> missing() {
        return missing;
    }

    Set<String> patterns() {
        return patterns;
    }

    private void addDocument(String name, JsonNode document) {
        named.put(withoutFragment(name), document);
        visit(document, withoutFragment(name));
    }

    private void visit(JsonNode node, String outerBase) {
        if (node.isArray()) {
            node.forEach(element -> visit(element, outerBase));
        } else if (node instanceof ObjectNode schema && visited.add(schema)) {
            String base = takeNames(schema, outerBase);
            for (String keyword : List.of("$ref", "$recursiveRef", "$dynamicRef")) {
                if (schema.has(keyword)) {
                    unresolved.add(new Use(schema, schema.remove(keyword).asText(), base));
                }
            }
            if (schema.path("pattern").isTextual()) {
                patterns.add(schema.get("pattern").asText());
            }
            schema.path("patternProperties").fieldNames().forEachRemaining(patterns::add);
            WITH_SCHEMAS.forEach(keyword -> visit(schema.path(keyword), base));
            WITH_NAMED_SCHEMAS.forEach(keyword -> schema.path(keyword).forEach(inner -> visit(inner, base)));
        }
    }

    /** Notes the schema's id and anchors, and removes them. Returns the base of the references within it. */
    private String takeNames(ObjectNode schema, String outerBase) {
        String base = outerBase;
        String id = schema.path(schema.has("$id") ? "$id" : "id").asText("");
        if (!withoutFragment(id).isEmpty()) {
            base = resolved(outerBase, withoutFragment(id));
            named.putIfAbsent(base, schema);
        }
        for (String anchor : List.of(
                fragment(id),
                schema.path("$anchor").asText(""),
                schema.path("$dynamicAnchor").asText(""))) {
            if (!anchor.isEmpty()) {
                named.put(base + "#" + anchor, schema);
                named.putIfAbsent(outerBase + "#" + anchor, schema);
            }
        }
        schema.remove(List.of("$schema", "$id", "id", "$anchor", "$dynamicAnchor", "$recursiveAnchor"));
        return base;
    }

    private void resolve(Use use) {
        String written = withoutFragment(use.ref());
        String document =
                written.isEmpty() ? use.base() : named.containsKey(written) ? written : resolved(use.base(), written);
        String fragment = fragment(use.ref());
        JsonNode target = fragment.isEmpty() || fragment.startsWith("/")
                ? named.getOrDefault(document, joined.path("")).at(fragment)
                : named.getOrDefault(document + "#" + fragment, joined.path(""));
        if (target.isObject() || target.isBoolean()) {
            // A pointer may lead below a keyword that no draft has.
            visit(target, document);
            use.schema().put("$ref", pointerTo(target));
        } else if (!use.ref().matches("https?://json-schema\\.org/draft.*")) {
            missing.add(use.ref());
        }
    }

    private String pointerTo(JsonNode target) {
        return pointers.computeIfAbsent(target, added -> {
            String key = "t" + targets.size();
            targets.set(key, added);
            return POINTER + key;
        });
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

    private static String fragment(String ref) {
        String encoded = ref.contains("#") ? ref.substring(ref.indexOf('#') + 1) : "";
        return URLDecoder.decode(
                encoded.replace("+", "%2B").replaceAll("%(?!\\p{XDigit}{2})", "%25"), StandardCharsets.UTF_8);
    }
}
