package io.lograft.broker.schema.rest;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import com.google.gson.JsonPrimitive;
import io.lograft.broker.schema.registry.SchemaRegistryErrorCode;
import io.lograft.broker.schema.registry.SchemaRegistryException;
import io.lograft.broker.schema.registry.SubjectSettings;
import io.lograft.model.SchemaDefinition;
import io.lograft.model.SchemaReference;
import io.lograft.model.SchemaVersion;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Converts schemas, versions and settings to and from the JSON of Confluent's schema registry API. Unknown fields are
 * ignored, and empty ones omitted.
 */
public final class SchemaRegistryJsonCodec {
    /** Confluent's API takes {@code compatibility}, but shows it under this name. */
    static final String SHOWN_LEVEL = "compatibilityLevel";

    /** Ignoring one of these would leave schemas without the checks or the rules that the client has asked for. */
    private static final List<String> UNSUPPORTED = List.of(
            "defaultMetadata",
            "overrideMetadata",
            "defaultRuleSet",
            "overrideRuleSet",
            "validateFields",
            "validateRules",
            "aliasForDeks");

    private SchemaRegistryJsonCodec() {}

    static JsonObject parse(String body) {
        try {
            return JsonParser.parseString(body).getAsJsonObject();
        } catch (JsonParseException | IllegalStateException malformed) {
            throw SchemaRegistryErrorCode.BAD_REQUEST.because("the request's body is not a JSON object in UTF-8");
        }
    }

    /** Throws {@link SchemaRegistryException} for a field of another type. */
    public static SchemaVersion version(JsonObject json) {
        return new SchemaVersion(
                text(json, "subject"),
                number(json, "version"),
                number(json, "id"),
                text(json, "guid"),
                definition(json),
                text(json, "deleted").equals("true"));
    }

    static SchemaDefinition definition(JsonObject json) {
        List<SchemaReference> references = new ArrayList<>();
        for (JsonElement element :
                field(json, "references", JsonArray.class, "an array").orElseGet(JsonArray::new)) {
            if (!(element instanceof JsonObject reference)) {
                throw SchemaRegistryErrorCode.INVALID_SCHEMA.because(
                        "a reference is an object with name, subject and version");
            }
            references.add(new SchemaReference(
                    text(reference, "name"), text(reference, "subject"), number(reference, "version")));
        }
        return new SchemaDefinition(
                text(json, "schemaType"),
                text(json, "schema"),
                references,
                objectText(json, "metadata"),
                objectText(json, "ruleSet"));
    }

    /** The settings in the body of a request or a response about a config. */
    public static Map<String, String> settings(JsonObject json) {
        Map<String, String> settings = new HashMap<>();
        SubjectSettings.CONFIG_KEYS.forEach(key -> settings.put(key, text(json, key)));
        settings.replace(SubjectSettings.COMPATIBILITY, "", text(json, SHOWN_LEVEL));
        settings.values().removeIf(String::isEmpty);
        return settings;
    }

    /** The keys of the settings in such a body that this registry lacks. */
    public static List<String> unsupportedSettings(JsonObject json) {
        List<String> keys = new ArrayList<>(given(json, UNSUPPORTED));
        if (text(json, "validateNewSchemas").equals("false")) {
            keys.add("validateNewSchemas");
        }
        return keys;
    }

    static void refuseTagChanges(JsonObject json) {
        List<String> fields = given(json, List.of("schemaTagsToAdd", "schemaTagsToRemove", "propagateSchemaTags"));
        if (!fields.isEmpty()) {
            throw SchemaRegistryErrorCode.INVALID_SCHEMA.because(
                    fields.getFirst() + " is not supported; write the tags into the schema, or into metadata.tags");
        }
    }

    private static List<String> given(JsonObject json, List<String> keys) {
        return keys.stream()
                .filter(key -> json.has(key)
                        && !Set.of("null", "false", "{}", "[]")
                                .contains(json.get(key).toString()))
                .toList();
    }

    /** Returns a string field, or an empty string if it is missing. */
    static String text(JsonObject json, String name) {
        return field(json, name, JsonPrimitive.class, "a string")
                .map(JsonPrimitive::getAsString)
                .orElse("");
    }

    /** Returns an integer field, or 0 if it is missing. */
    static int number(JsonObject json, String name) {
        String text = text(json, name);
        try {
            return text.isEmpty() ? 0 : Integer.parseInt(text);
        } catch (NumberFormatException malformed) {
            throw SchemaRegistryErrorCode.INVALID_SCHEMA.because(
                    "the field " + name + " must be a whole number of 32 bits");
        }
    }

    private static String objectText(JsonObject json, String name) {
        return field(json, name, JsonObject.class, "an object")
                .map(JsonObject::toString)
                .orElse("");
    }

    private static <T> Optional<T> field(JsonObject json, String name, Class<T> type, String typeName) {
        JsonElement value = json.get(name);
        if (value == null || value.isJsonNull()) {
            return Optional.empty();
        }
        if (!type.isInstance(value)) {
            throw SchemaRegistryErrorCode.INVALID_SCHEMA.because("the field " + name + " must be " + typeName);
        }
        return Optional.of(type.cast(value));
    }

    public static JsonObject json(SchemaVersion version) {
        SchemaDefinition definition = version.definition();
        JsonObject json = version.version() == 0 ? new JsonObject() : nameOf(version);
        json.addProperty("id", version.id());
        json.addProperty("guid", version.guid());
        json.addProperty("schemaType", definition.type());
        if (!definition.references().isEmpty()) {
            JsonArray references = new JsonArray();
            definition.references().forEach(reference -> references.add(json(reference)));
            json.add("references", references);
        }
        if (!definition.metadata().isEmpty()) {
            json.add("metadata", JsonParser.parseString(definition.metadata()));
        }
        if (!definition.ruleSet().isEmpty()) {
            json.add("ruleSet", JsonParser.parseString(definition.ruleSet()));
        }
        json.addProperty("schema", definition.text());
        if (version.isDeleted()) {
            json.addProperty("deleted", true);
        }
        return json;
    }

    static JsonObject nameOf(SchemaVersion version) {
        JsonObject json = new JsonObject();
        json.addProperty("subject", version.subject());
        json.addProperty("version", version.version());
        return json;
    }

    private static JsonObject json(SchemaReference reference) {
        JsonObject json = new JsonObject();
        json.addProperty("name", reference.name());
        json.addProperty("subject", reference.subject());
        json.addProperty("version", reference.version());
        return json;
    }
}
