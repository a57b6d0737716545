package io.lograft.broker.schema.registry;

import com.fasterxml.jackson.databind.JsonNode;
import io.lograft.broker.text.JsonTrees;
import io.lograft.model.SchemaDefinition;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.Function;

/** Checks that a new schema's metadata and rules have the form that Confluent's clients can parse. */
final class DataContractValidator {
    /** Throws unless the value at a path has this form. */
    private interface Form {
        void check(String path, JsonNode value);
    }

    private static final Form TEXT = (path, value) -> require(JsonTrees.isScalar(value), path + " must be a string");
    private static final Form ENABLE_AT = oneOf("ALL", "CLIENT", "GATEWAY", "SERVER", "NONE");
    private static final Form RULES = listOf(fields(Map.ofEntries(
            Map.entry("name", TEXT),
            Map.entry("doc", TEXT),
            Map.entry("kind", oneOf("TRANSFORM", "CONDITION")),
            Map.entry("mode", oneOf("UPGRADE", "DOWNGRADE", "UPDOWN", "WRITE", "READ", "WRITEREAD")),
            Map.entry("type", TEXT),
            Map.entry("tags", listOf(TEXT)),
            Map.entry("params", mapOf(TEXT)),
            Map.entry("expr", TEXT),
            Map.entry("onSuccess", TEXT),
            Map.entry("onFailure", TEXT),
            Map.entry("enableAt", ENABLE_AT),
            Map.entry("disabled", oneOf("true", "false")))));
    private static final Form RULE_SET = fields(
            Map.of("migrationRules", RULES, "domainRules", RULES, "encodingRules", RULES, "enableAt", ENABLE_AT));
    private static final Form METADATA =
            fields(Map.of("tags", mapOf(listOf(TEXT)), "properties", mapOf(TEXT), "sensitive", listOf(TEXT)));

    private DataContractValidator() {}

    static void check(SchemaDefinition definition) {
        METADATA.check("metadata", SchemaDataContractFields.parse("metadata", definition.metadata()));
        RULE_SET.check("ruleSet", SchemaDataContractFields.parse("ruleSet", definition.ruleSet()));
    }

    private static Form oneOf(String... words) {
        return (path, value) -> require(
                JsonTrees.isScalar(value) && List.of(words).contains(value.asText()),
                path + " must be one of " + String.join(", ", words));
    }

    private static Form listOf(Form element) {
        return (path, value) -> {
            require(value.isArray(), path + " must be an array");
            value.forEach(one -> element.check(path + "[]", one));
        };
    }

    private static Form mapOf(Form member) {
        return object(name -> member);
    }

    /** Clients drop a field that they do not know, and would then not find the schema again. */
    private static Form fields(Map<String, Form> known) {
        Form unknown =
                (path, value) -> require(false, path + " is not supported; there are " + new TreeSet<>(known.keySet()));
        return object(name -> known.getOrDefault(name, unknown));
    }

    private static Form object(Function<String, Form> members) {
        return (path, value) -> {
            require(value.isObject(), path + " must be an object");
            value.forEachEntry((name, member) -> members.apply(name).check(path + "." + name, member));
        };
    }

    private static void require(boolean holds, String problem) {
        if (!holds) {
            throw SchemaRegistryErrorCode.INVALID_SCHEMA.because(problem);
        }
    }
}
