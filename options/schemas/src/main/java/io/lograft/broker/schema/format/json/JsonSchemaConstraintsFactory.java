package io.lograft.broker.schema.format.json;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.BooleanNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.lograft.broker.schema.format.SchemaComparisonContext;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Creates and interns the {@link JsonSchemaConstraints} of the subschemas of one JSON Schema, for one compatibility
 * check.
 */
final class JsonSchemaConstraintsFactory {
    private static final JsonNodeFactory NODES = JsonNodeFactory.instance;
    private static final List<String> NOT_PLAIN =
            List.of("$ref", "allOf", "anyOf", "oneOf", "default", "unevaluatedProperties", "unevaluatedItems");

    private final BundledJsonSchema documents;
    private final SchemaComparisonContext comparison;
    private final IdentityHashMap<JsonNode, List<JsonNode>> knownParts = new IdentityHashMap<>();
    private final IdentityHashMap<JsonNode, Integer> numbers = new IdentityHashMap<>();
    private final Map<Set<Integer>, JsonSchemaConstraints> shapes = new HashMap<>();

    JsonSchemaConstraintsFactory(BundledJsonSchema documents, SchemaComparisonContext comparison) {
        this.documents = documents;
        this.comparison = comparison;
    }

    JsonSchemaConstraints root() {
        return of(documents.target(documents.start()));
    }

    JsonSchemaConstraints of(JsonNode schema) {
        return of(Stream.of(schema));
    }

    /** Returns the combined constraints of these schemas. A missing schema allows everything. */
    JsonSchemaConstraints of(Stream<JsonNode> schemas) {
        Map<Integer, JsonNode> parts = new LinkedHashMap<>();
        for (JsonNode schema : reached(schemas, this::demanded)) {
            for (JsonNode part : ownParts(schema)) {
                numbers.putIfAbsent(part, numbers.size());
                parts.put(numbers.get(part), part);
            }
        }
        return shapes.computeIfAbsent(
                parts.keySet(),
                first -> new JsonSchemaConstraints(
                        this,
                        parts.values().stream()
                                .filter(part -> !part.has("anyOf"))
                                .toList(),
                        parts.values().stream()
                                .filter(part -> part.has("anyOf"))
                                .toList()));
    }

    /** The properties that a schema declares or requires in any of its branches. */
    Set<String> mentionedIn(JsonNode schema) {
        Set<String> names = new HashSet<>();
        for (JsonNode inner : reached(Stream.of(schema), this::applied)) {
            inner.path("properties").fieldNames().forEachRemaining(names::add);
            inner.path("required").forEach(name -> names.add(name.asText()));
        }
        return names;
    }

    private List<JsonNode> reached(Stream<JsonNode> first, Function<JsonNode, Stream<JsonNode>> next) {
        Set<JsonNode> seen = Collections.newSetFromMap(new IdentityHashMap<>(4));
        List<JsonNode> all = first.filter(seen::add).collect(Collectors.toCollection(ArrayList::new));
        for (int index = 0; index < all.size(); index++) {
            comparison.step();
            next.apply(all.get(index)).filter(seen::add).forEach(all::add);
        }
        return all;
    }

    /** The schemas that a document of this one must fit too. */
    private Stream<JsonNode> demanded(JsonNode schema) {
        return Stream.concat(
                Stream.ofNullable(schema.path("$ref").textValue()).map(documents::target),
                schema.path("allOf").valueStream());
    }

    /** Returns the subschemas that a document must match, plus those that apply conditionally. */
    private Stream<JsonNode> applied(JsonNode schema) {
        return Stream.of(
                        demanded(schema),
                        Stream.of("anyOf", "oneOf", "dependentSchemas")
                                .flatMap(keyword -> schema.path(keyword).valueStream()),
                        Stream.of("if", "then", "else").filter(schema::has).map(schema::get))
                .flatMap(schemas -> schemas);
    }

    private List<JsonNode> ownParts(JsonNode schema) {
        if (!(schema instanceof ObjectNode whole)) {
            return schema.equals(BooleanNode.FALSE) ? List.of(schema) : List.of();
        }
        if (!knownParts.containsKey(schema)) {
            List<JsonNode> parts = split(whole);
            parts.forEach(part -> knownParts.put(part, List.of(part)));
            knownParts.put(schema, parts);
        }
        return knownParts.get(schema);
    }

    private List<JsonNode> split(ObjectNode schema) {
        ObjectNode plain = NODES.objectNode().<ObjectNode>setAll(schema).remove(NOT_PLAIN);
        List<JsonNode> parts = new ArrayList<>(List.of(plain));
        if (schema.path("type").isArray()) {
            ObjectNode choice = NODES.objectNode();
            plain.remove("type")
                    .forEach(type ->
                            choice.withArrayProperty("anyOf").addObject().set("type", type));
            parts.add(choice);
        }
        Stream.of("anyOf", "oneOf")
                .filter(schema::has)
                .forEach(keyword -> parts.add(NODES.objectNode().set("anyOf", schema.get(keyword))));
        evaluating(schema, "unevaluatedProperties", "additionalProperties").ifPresent(all -> {
            ObjectNode rest = NODES.objectNode().set("additionalProperties", schema.get("unevaluatedProperties"));
            for (String keyword : List.of("properties", "patternProperties")) {
                all.forEach(inner -> inner.path(keyword)
                        .forEachEntry((name, member) ->
                                rest.withObjectProperty(keyword).put(name, true)));
            }
            parts.add(rest);
        });
        evaluating(schema, "unevaluatedItems", "items", "contains").ifPresent(all -> {
            ObjectNode rest = NODES.objectNode().set("items", schema.get("unevaluatedItems"));
            int size = all.stream()
                    .mapToInt(inner -> inner.path("prefixItems").size())
                    .max()
                    .orElseThrow();
            rest.putArray("prefixItems").addAll(Collections.nCopies(size, BooleanNode.TRUE));
            parts.add(rest);
        });
        parts.removeIf(JsonNode::isEmpty);
        return parts;
    }

    /**
     * The schemas whose members an {@code unevaluated} keyword leaves alone. Empty if the schema lacks that keyword, or
     * if one of them takes all members.
     */
    private Optional<List<JsonNode>> evaluating(JsonNode schema, String unevaluated, String... takingAll) {
        if (!schema.has(unevaluated)) {
            return Optional.empty();
        }
        List<JsonNode> all = reached(Stream.of(schema), this::applied);
        Stream<JsonNode> rests = Stream.concat(
                all.stream().skip(1).map(inner -> inner.path(unevaluated)),
                all.stream().flatMap(inner -> Stream.of(takingAll).map(inner::path)));
        return rests.anyMatch(rest -> rest.isObject() || rest.booleanValue()) ? Optional.empty() : Optional.of(all);
    }
}
