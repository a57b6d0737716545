package io.lograft.broker.schema.registry;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.lograft.broker.text.JsonTrees;
import io.lograft.model.SchemaDefinition;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Reads, normalizes and compares a schema's {@code metadata} and {@code ruleSet}, the JSON objects of Confluent's data
 * contracts.
 */
public final class SchemaDataContractFields {
    /** The property in which a version has its own number. */
    static final String VERSION = "confluent:version";

    private static final int CHARS_MAX = 256 << 10;

    /** What clients put in, or leave out, when they send back the rules that they were served. */
    private static final Map<String, String> DEFAULTS =
            Map.of("disabled", "false", "kind", "TRANSFORM", "mode", "WRITEREAD", "enableAt", "ALL");

    /** The objects whose keys users choose. */
    private static final Set<String> MAPS = Set.of("properties", "params", "tags");

    private SchemaDataContractFields() {}

    /** The value of one of the metadata's {@code properties}. */
    public static Optional<String> property(SchemaDefinition definition, String key) {
        return Optional.of(parse("metadata", definition.metadata())
                        .path("properties")
                        .path(key))
                .filter(JsonTrees::isScalar)
                .map(JsonNode::asText);
    }

    /** Corrects the property {@link #VERSION}, if the metadata have it. */
    static SchemaDefinition numbered(SchemaDefinition definition, int version) {
        if (property(definition, VERSION).isEmpty()) {
            return definition;
        }
        ObjectNode metadata = parse("metadata", definition.metadata());
        JsonTrees.object(metadata.get("properties")).put(VERSION, Integer.toString(version));
        return new SchemaDefinition(
                definition.type(),
                definition.text(),
                definition.references(),
                JsonTrees.write(metadata),
                definition.ruleSet());
    }

    static boolean haveSameNumber(SchemaDefinition one, SchemaDefinition other) {
        return property(one, VERSION).equals(property(other, VERSION));
    }

    /** Compares two metadata or two sets of rules as clients understand them. {@link #VERSION} does not count. */
    static boolean areEquivalent(String one, String other) {
        return one.equals(other)
                || canonical("", parse("metadata", one)).equals(canonical("", parse("metadata", other)));
    }

    /** Scalars are strings, lists of scalars are sets, and what is empty or has its default is left out. */
    private static Object canonical(String key, JsonNode value) {
        if (value instanceof ArrayNode array) {
            List<Object> elements =
                    array.valueStream().map(element -> canonical("", element)).toList();
            return elements.stream().allMatch(String.class::isInstance) ? Set.copyOf(elements) : elements;
        }
        if (!(value instanceof ObjectNode object)) {
            return value.isNull() ? "" : value.asText();
        }
        Map<String, Object> members = new HashMap<>();
        object.forEachEntry((name, member) -> members.put(name, canonical(name, member)));
        members.values().removeAll(List.of(Set.of(), Map.of()));
        members.remove(VERSION);
        if (!MAPS.contains(key)) {
            members.values().removeIf(""::equals);
            DEFAULTS.forEach(members::remove);
        }
        return members;
    }

    /** Both objects with sorted keys and without nulls, so that equal ones have equal texts. */
    static SchemaDefinition normalized(SchemaDefinition definition) {
        return new SchemaDefinition(
                definition.type(),
                definition.text(),
                definition.references(),
                normalized("metadata", definition.metadata()),
                normalized("ruleSet", definition.ruleSet()));
    }

    private static String normalized(String field, String json) {
        if (json.length() > CHARS_MAX) {
            throw SchemaRegistryErrorCode.TOO_LARGE.because(field + " may have " + CHARS_MAX + " characters");
        }
        return json.isEmpty() ? "" : JsonTrees.write(sorted(parse(field, json)));
    }

    private static JsonNode sorted(JsonNode value) {
        if (value instanceof ArrayNode array) {
            ArrayNode elements = JsonTrees.newArray();
            array.forEach(element -> elements.add(sorted(element)));
            return elements;
        }
        if (value instanceof ObjectNode object) {
            ObjectNode members = JsonTrees.newObject();
            JsonTrees.sortedMembers(object).forEach((name, member) -> members.set(name, sorted(member)));
            return members.removeNulls();
        }
        return value;
    }

    static ObjectNode parse(String field, String json) {
        try {
            return json.isEmpty() ? JsonTrees.newObject() : JsonTrees.parseObject(json);
        } catch (IllegalArgumentException malformed) {
            throw SchemaRegistryErrorCode.INVALID_SCHEMA.because(
                    field + " is not a JSON object: " + malformed.getMessage());
        }
    }
}
