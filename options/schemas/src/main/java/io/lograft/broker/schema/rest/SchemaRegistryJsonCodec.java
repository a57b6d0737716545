package io.lograft.broker.schema.rest;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.ValueNode;
import io.lograft.broker.schema.registry.SchemaRegistryErrorCode;
import io.lograft.broker.schema.registry.SchemaRegistryException;
import io.lograft.broker.schema.registry.SubjectSettings;
import io.lograft.broker.text.JsonTrees;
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

    static ObjectNode parse(String body) {
        try {
            return JsonTrees.parseObject(body);
        } catch (IllegalArgumentException malformed) {
            throw SchemaRegistryErrorCode.BAD_REQUEST.because(
                    "the request's body is not a JSON object in UTF-8: " + malformed.getMessage());
        }
    }

    /** Throws {@link SchemaRegistryException} for a field of another type. */
    public static SchemaVersion version(ObjectNode json) {
        return new SchemaVersion(
                text(json, "subject"),
                number(json, "version"),
                number(json, "id"),
                text(json, "guid"),
                definition(json),
                text(json, "deleted").equals("true"));
    }

    static SchemaDefinition definition(ObjectNode json) {
        List<SchemaReference> references = new ArrayList<>();
        for (JsonNode element :
                field(json, "references", ArrayNode.class, "an array").orElseGet(JsonTrees::newArray)) {
            if (!(element instanceof ObjectNode reference)) {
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
    public static Map<String, String> settings(ObjectNode json) {
        Map<String, String> settings = new HashMap<>();
        SubjectSettings.CONFIG_KEYS.forEach(key -> settings.put(key, text(json, key)));
        settings.replace(SubjectSettings.COMPATIBILITY, "", text(json, SHOWN_LEVEL));
        settings.values().removeIf(String::isEmpty);
        return settings;
    }

    /** The keys of the settings in such a body that this registry lacks. */
    public static List<String> unsupportedSettings(ObjectNode json) {
        List<String> keys = new ArrayList<>(given(json, UNSUPPORTED));
        if (text(json, "validateNewSchemas").equals("false")) {
            keys.add("validateNewSchemas");
        }
        return keys;
    }

    static void refuseTagChanges(ObjectNode json) {
        List<String> fields = given(json, List.of("schemaTagsToAdd", "schemaTagsToRemove", "propagateSchemaTags"));
        if (!fields.isEmpty()) {
            throw SchemaRegistryErrorCode.INVALID_SCHEMA.because(
                    fields.getFirst() + " is not supported; write the tags into the schema, or into metadata.tags");
        }
    }

    private static List<String> given(ObjectNode json, List<String> keys) {
        return keys.stream()
                .filter(key ->
                        json.has(key) && !Set.of("null", "false", "{}", "[]").contains(JsonTrees.write(json.get(key))))
                .toList();
    }

    /** Returns a string field, or an empty string if it is missing. */
    static String text(ObjectNode json, String name) {
        return field(json, name, ValueNode.class, "a string")
                .map(JsonNode::asText)
                .orElse("");
    }

    /** Returns an integer field, or 0 if it is missing. */
    static int number(ObjectNode json, String name) {
        String text = text(json, name);
        try {
            return text.isEmpty() ? 0 : Integer.parseInt(text);
        } catch (NumberFormatException malformed) {
            throw SchemaRegistryErrorCode.INVALID_SCHEMA.because(
                    "the field " + name + " must be a whole number of 32 bits");
        }
    }

    private static String objectText(ObjectNode json, String name) {
        return field(json, name, ObjectNode.class, "an object")
                .map(JsonTrees::write)
                .orElse("");
    }

    private static <T> Optional<T> field(ObjectNode json, String name, Class<T> type, String typeName) {
        JsonNode value = json.get(name);
        if (value == null || value.isNull()) {
            return Optional.empty();
        }
        if (!type.isInstance(value)) {
            throw SchemaRegistryErrorCode.INVALID_SCHEMA.because("the field " + name + " must be " + typeName);
        }
        return Optional.of(type.cast(value));
    }

    public static ObjectNode json(SchemaVersion version) {
        SchemaDefinition definition = version.definition();
        ObjectNode json = version.version() == 0 ? JsonTrees.newObject() : nameOf(version);
        json.put("id", version.id());
        json.put("guid", version.guid());
        json.put("schemaType", definition.type());
        if (!definition.references().isEmpty()) {
            ArrayNode references = JsonTrees.newArray();
            definition.references().forEach(reference -> references.add(json(reference)));
            json.set("references", references);
        }
        if (!definition.metadata().isEmpty()) {
            json.set("metadata", JsonTrees.parse(definition.metadata()));
        }
        if (!definition.ruleSet().isEmpty()) {
            json.set("ruleSet", JsonTrees.parse(definition.ruleSet()));
        }
        json.put("schema", definition.text());
        if (version.isDeleted()) {
            json.put("deleted", true);
        }
        return json;
    }

    static ObjectNode nameOf(SchemaVersion version) {
        ObjectNode json = JsonTrees.newObject();
        json.put("subject", version.subject());
        json.put("version", version.version());
        return json;
    }

    private static ObjectNode json(SchemaReference reference) {
        ObjectNode json = JsonTrees.newObject();
        json.put("name", reference.name());
        json.put("subject", reference.subject());
        json.put("version", reference.version());
        return json;
    }
}
