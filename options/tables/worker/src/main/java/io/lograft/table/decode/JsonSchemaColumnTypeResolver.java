package io.lograft.table.decode;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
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

    /** The keywords that may declare a date, a time or a decimal. */
    private final ObjectNode annotations = JsonNodeFactory.instance.objectNode();

    private List<JsonNode> choices = List.of();
    private boolean isMerged;

    JsonSchemaColumnTypeResolver(JsonNode document, JsonNode schema) {
        this(document, schema, 0);
    }

    private JsonSchemaColumnTypeResolver(JsonNode document, JsonNode schema, int earlierVisits) {
        this.document = document;
        this.identity = schema;
        this.visits = earlierVisits;
        add(schema);
        boolean isUndecided = type().isEmpty() ? types.isEmpty() : type().equals("object");
        if (!choices.isEmpty()
                && isUndecided
                && properties.isEmpty()
                && !otherProperties().isObject()) {
            mergeChoices();
        }
    }

    /** Gives a choice of objects the properties of all of them, and a choice of scalars of one type that type. */
    private void mergeChoices() {
        List<JsonSchemaColumnTypeResolver> all = new ArrayList<>();
        for (JsonNode choice : choices) {
            all.add(new JsonSchemaColumnTypeResolver(document, choice, visits));
            visits = all.getLast().visits;
        }
        Set<String> common = new HashSet<>();
        all.forEach(choice -> common.add(choice.type()));
        if (visits > VISITS_MAX || common.contains("") || common.contains("array")) {
            return;
        }
        isMerged = true;
        types.addAll(common);
        otherProperties = MissingNode.getInstance();
        if (all.stream().allMatch(choice -> choice.annotations.equals(all.getFirst().annotations))) {
            annotations.setAll(all.getFirst().annotations);
        }
        Map<String, Set<JsonNode>> byName = new LinkedHashMap<>();
        all.forEach(choice -> choice.properties.forEach((name, property) ->
                byName.computeIfAbsent(name, first -> new LinkedHashSet<>()).add(property)));
        byName.forEach((name, variants) -> {
            ObjectNode choice = JsonNodeFactory.instance.objectNode();
            choice.putArray("anyOf").addAll(variants);
            properties.put(name, choice);
        });
    }

    private void add(JsonNode schema) {
        if (++visits > VISITS_MAX) {
            return;
        }
        addTypes(schema);
        for (String keyword : List.of("format", "title", "connect.type", "connect.parameters")) {
            if (schema.has(keyword)) {
                annotations.set(keyword, schema.get(keyword));
            }
        }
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
     * kept for {@link #mergeChoices}.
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
        } else if (!others.isEmpty()) {
            choices = others;
            identity = properties.isEmpty() && items.isMissingNode() && !otherProperties.isObject()
                    ? alternatives
                    : identity;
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

    /** Returns true if the type is that of a choice's alternatives. */
    boolean isMerged() {
        return isMerged;
    }

    JsonNode annotations() {
        return annotations;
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
