package io.lograft.broker.schema.registry;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import com.google.gson.JsonPrimitive;
import io.lograft.model.SchemaDefinition;
import java.util.Optional;
import java.util.TreeMap;

/** Reads the JSON objects that Confluent's API calls {@code metadata} and {@code ruleSet}. */
public final class SchemaMetadata {
    private static final int CHARS_MAX = 256 << 10;

    private SchemaMetadata() {}

    /** The value of one of the metadata's {@code properties}. */
    public static Optional<String> property(SchemaDefinition definition, String key) {
        return !definition.metadata().isEmpty()
                        && parse("metadata", definition.metadata()).get("properties") instanceof JsonObject properties
                        && properties.get(key) instanceof JsonPrimitive value
                ? Optional.of(value.getAsString())
                : Optional.empty();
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
            throw RegistryFault.TOO_LARGE.because(field + " may have " + CHARS_MAX + " characters");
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

    private static JsonObject parse(String field, String json) {
        try {
            return JsonParser.parseString(json).getAsJsonObject();
        } catch (JsonParseException | IllegalStateException malformed) {
            throw RegistryFault.INVALID_SCHEMA.because(field + " is not a JSON object");
        }
    }
}
