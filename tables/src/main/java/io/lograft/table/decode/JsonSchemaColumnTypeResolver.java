package io.lograft.table.decode;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Infers the value type of one JSON Schema node for an Iceberg column, resolving references and {@code allOf}. It
 * ignores null, because every column is optional.
 */
final class JsonSchemaColumnTypeResolver {
    /** References can form a cycle, or lead to the same schemas in very many ways. */
    private static final int VISITS_MAX = 200;

    private final JsonNode document;
    private final Set<String> types = new HashSet<>();
    private final Map<String, JsonNode> properties = new LinkedHashMap<>();
    private JsonNode items = MissingNode.getInstance();
    private JsonNode otherProperties = MissingNode.getInstance();
    private JsonNode identity;
    private boolean hasPatterns;
    private int visits;

    JsonSchemaColumnTypeResolver(JsonNode document, JsonNode schema) {
        this.document = document;
        this.identity = schema;
        add(schema);
    }

    private void add(JsonNode schema) {
        if (++visits > VISITS_MAX) {
            return;
        }
        addTypes(schema);
        if (schema.has("properties") || schema.has("items") || schema.has("additionalProperties")) {
            identity = schema;
        }
        schema.path("properties").forEachEntry(properties::putIfAbsent);
        if (schema.has("items") && !schema.has("prefixItems")) {
            items = schema.get("items");
        }
        if (schema.has("additionalProperties")) {
            otherProperties = schema.get("additionalProperties");
        }
        hasPatterns |= schema.has("patternProperties");
        if (schema.path("$ref").isTextual()) {
            add(document.at(schema.get("$ref").asText().substring(1)));
        }
        schema.path("allOf").forEach(this::add);
        addAlternatives(schema.path("oneOf"));
        addAlternatives(schema.path("anyOf"));
    }

    private void addTypes(JsonNode schema) {
        JsonNode type = schema.path("type");
        (type.isArray() ? type : List.of(type)).forEach(name -> types.add(name.asText()));
        types.removeAll(Set.of("", "null"));
        boolean isTextEnum = schema.has("enum")
                && schema.get("enum").valueStream().allMatch(value -> value.isTextual() || value.isNull());
        if (isTextEnum || schema.path("const").isTextual()) {
            types.add("string");
        }
    }

    /**
     * Resolves a choice between null and one type, which is how serializers write an optional field. Other choices are
     * ignored.
     */
    private void addAlternatives(JsonNode alternatives) {
        List<JsonNode> others = new ArrayList<>();
        for (JsonNode alternative : alternatives) {
            if (!alternative.path("type").asText().equals("null")) {
                others.add(alternative);
            }
        }
        if (others.size() == 1) {
            add(others.getFirst());
        }
    }

    /** The one type of the values; empty if there are several. */
    String type() {
        if (types.equals(Set.of("integer", "number"))) {
            return "number";
        }
        if (types.isEmpty() && !properties.isEmpty()) {
            return "object";
        }
        return types.size() == 1 ? types.iterator().next() : "";
    }

    /** Returns the node that defines the object or array, which is the same through every reference to it. */
    JsonNode identity() {
        return identity;
    }

    Map<String, JsonNode> properties() {
        return properties;
    }

    /** A missing node if the elements may be anything. */
    JsonNode items() {
        return items;
    }

    /** The schema of all undeclared properties; a missing node if they have no common one. */
    JsonNode otherProperties() {
        return hasPatterns ? MissingNode.getInstance() : otherProperties;
    }
}
