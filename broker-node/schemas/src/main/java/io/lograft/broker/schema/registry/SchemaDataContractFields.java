package io.lograft.broker.schema.registry;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import com.google.gson.JsonPrimitive;
import io.lograft.model.SchemaDefinition;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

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
        return parse("metadata", definition.metadata()).get("properties") instanceof JsonObject properties
                        && properties.get(key) instanceof JsonPrimitive value
                ? Optional.of(value.getAsString())
                : Optional.empty();
    }

    /** Corrects the property {@link #VERSION}, if the metadata have it. */
    static SchemaDefinition numbered(SchemaDefinition definition, int version) {
        if (property(definition, VERSION).isEmpty()) {
            return definition;
        }
        JsonObject metadata = parse("metadata", definition.metadata());
        metadata.getAsJsonObject("properties").addProperty(VERSION, Integer.toString(version));
        return new SchemaDefinition(
                definition.type(),
                definition.text(),
                definition.references(),
                metadata.toString(),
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
    private static Object canonical(String key, JsonElement value) {
        if (value instanceof JsonArray array) {
            List<Object> elements = array.asList().stream()
                    .map(element -> canonical("", element))
                    .toList();
            return elements.stream().allMatch(String.class::isInstance) ? Set.copyOf(elements) : elements;
        }
        if (!(value instanceof JsonObject object)) {
            return value.isJsonNull() ? "" : value.getAsString();
        }
        Map<String, Object> members = new HashMap<>();
        object.asMap().forEach((name, member) -> members.put(name, canonical(name, member)));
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
        return json.isEmpty() ? "" : sorted(parse(field, json)).toString();
    }

    private static JsonElement sorted(JsonElement value) {
        if (value instanceof JsonArray array) {
            JsonArray elements = new JsonArray();
            array.forEach(element -> elements.add(sorted(element)));
            return elements;
        }
        if (value instanceof JsonObject object) {
            JsonObject members = new JsonObject();
            new TreeMap<>(object.asMap()).forEach((name, member) -> members.add(name, sorted(member)));
            members.asMap().values().removeIf(JsonElement::isJsonNull);
            return members;
        }
        return value;
    }

    static JsonObject parse(String field, String json) {
        try {
            return json.isEmpty()
                    ? new JsonObject()
                    : JsonParser.parseString(json).getAsJsonObject();
        } catch (JsonParseException | IllegalStateException malformed) {
            throw SchemaRegistryErrorCode.INVALID_SCHEMA.because(field + " is not a JSON object");
        }
    }
}
