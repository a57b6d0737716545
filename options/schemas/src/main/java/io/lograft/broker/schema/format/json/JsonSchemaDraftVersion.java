package io.lograft.broker.schema.format.json;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The drafts of the JSON Schema specification, oldest first. Each can translate its keywords to draft 2020-12. */
enum JsonSchemaDraftVersion {
    V4(
            "draft-04",
            "type enum default minLength maxLength pattern minimum maximum exclusiveMinimum exclusiveMaximum multipleOf"
                    + " minItems maxItems uniqueItems items additionalItems minProperties maxProperties required properties"
                    + " patternProperties additionalProperties dependencies allOf anyOf oneOf not $ref"),
    V6("draft-06", "const contains propertyNames"),
    V7("draft-07", "if then else"),
    V2019(
            "2019-09",
            "minContains maxContains dependentRequired dependentSchemas unevaluatedItems unevaluatedProperties $recursiveRef"),
    V2020("2020-12", "prefixItems $dynamicRef");

    static final List<String> REFERRING = words("$ref $recursiveRef $dynamicRef");

    /** The keywords whose value is a schema, or an array of schemas. */
    static final List<String> WITH_SCHEMAS =
            words("additionalItems additionalProperties allOf anyOf contains else if items not"
                    + " oneOf prefixItems propertyNames then unevaluatedItems unevaluatedProperties");

    static final List<String> WITH_NAMED_SCHEMAS =
            words("$defs definitions dependencies dependentSchemas patternProperties properties");

    private static final Map<String, JsonSchemaDraftVersion> INTRODUCED = Stream.of(values())
            .flatMap(draft -> words(draft.newKeywords).stream().map(keyword -> Map.entry(keyword, draft)))
            .collect(Collectors.toUnmodifiableMap(Map.Entry::getKey, Map.Entry::getValue));

    private final String label;
    private final String newKeywords;

    JsonSchemaDraftVersion(String label, String newKeywords) {
        this.label = label;
        this.newKeywords = newKeywords;
    }

    private static List<String> words(String text) {
        return List.of(text.split(" ", -1));
    }

    /** The draft that {@code $schema} names. */
    static JsonSchemaDraftVersion of(JsonNode schema, JsonSchemaDraftVersion otherwise) {
        String named = schema.path("$schema").asText("");
        return Stream.of(values())
                .filter(draft -> named.contains(draft.label))
                .findFirst()
                .orElse(otherwise);
    }

    /** A shallow copy in the words of draft 2020-12. Beside {@code default}, it has only the keywords that constrain. */
    ObjectNode upgraded(ObjectNode schema) {
        ObjectNode own = schema.objectNode();
        schema.forEachEntry((keyword, value) -> {
            if (INTRODUCED.containsKey(keyword) && compareTo(INTRODUCED.get(keyword)) >= 0) {
                own.set(keyword, value);
            }
        });
        if (own.has("$ref") && compareTo(V2019) < 0) {
            return own.retain("$ref", "default");
        }
        upgradeBound(own, "minimum", "exclusiveMinimum");
        upgradeBound(own, "maximum", "exclusiveMaximum");
        if (own.path("items").isArray()) {
            rename(own, "items", "prefixItems");
            rename(own, "additionalItems", "items");
        }
        own.path("dependencies").forEachEntry((name, demand) -> {
            String keyword = demand.isArray() ? "dependentRequired" : "dependentSchemas";
            if (!schema.has(keyword) || compareTo(V2019) < 0) {
                own.withObjectProperty(keyword).set(name, demand);
            }
        });
        return own.remove(List.of("additionalItems", "dependencies"));
    }

    /** In draft 4 a boolean says whether a bound is exclusive. */
    private static void upgradeBound(ObjectNode schema, String inclusive, String exclusive) {
        if (schema.path(exclusive).isBoolean() && schema.remove(exclusive).booleanValue()) {
            rename(schema, inclusive, exclusive);
        }
    }

    private static void rename(ObjectNode schema, String from, String to) {
        if (schema.has(from)) {
            schema.set(to, schema.remove(from));
        }
    }
}
