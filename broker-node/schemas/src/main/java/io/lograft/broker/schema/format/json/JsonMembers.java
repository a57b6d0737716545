package io.lograft.broker.schema.format.json;

import com.fasterxml.jackson.databind.JsonNode;
import io.lograft.broker.schema.format.Comparison;
import io.lograft.broker.schema.format.Findings;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Compares what two JSON Schemas say of the properties of objects and the items of arrays.
 *
 * <p>An object is open unless {@code additionalProperties} is false. Documents of an open object may have any further
 * property, with any type. That is why a new property does not read them.
 */
final class JsonMembers {
    private static final String LENIENT = "set the subject's compatibilityPolicy to LENIENT";

    private final Comparison comparison;
    private final BiFunction<JsonNode, JsonNode, Findings> inner;

    JsonMembers(Comparison comparison, BiFunction<JsonNode, JsonNode, Findings> inner) {
        this.comparison = comparison;
        this.inner = inner;
    }

    Findings properties(JsonNode reader, JsonNode writer) {
        Set<String> names = new LinkedHashSet<>();
        reader.path("properties").fieldNames().forEachRemaining(names::add);
        writer.path("properties").fieldNames().forEachRemaining(names::add);
        Findings found = required(reader, writer);
        for (String name : names) {
            found = found.and(property(name, reader, writer).within(name));
        }
        return found.and(others(reader.path("additionalProperties"), writer.path("additionalProperties")))
                .and(dependencies(reader, writer));
    }

    private Findings property(String name, JsonNode reader, JsonNode writer) {
        JsonNode read = schemaOf(name, reader);
        JsonNode written = schemaOf(name, writer);
        if (!writer.path("properties").has(name) && JsonKeywords.allowsAll(written) && !JsonKeywords.allowsAll(read)) {
            return unlessLenient(
                    "is only in " + comparison.reader() + ", and the object is open in " + comparison.writer()
                            + ", whose records may have it with any type",
                    comparison.cure(
                            LENIENT + ", or begin with \"additionalProperties\": false", "keep it, or " + LENIENT));
        }
        if (!reader.path("properties").has(name)
                && JsonKeywords.allowsNothing(read)
                && !JsonKeywords.allowsNothing(written)) {
            return unlessLenient(
                    "is only in " + comparison.writer() + ", and the object is closed in " + comparison.reader(),
                    comparison.cure("keep it, or ", "leave it out, or ") + LENIENT);
        }
        return inner.apply(read, written);
    }

    private JsonNode schemaOf(String name, JsonNode object) {
        if (object.path("properties").has(name)) {
            return object.get("properties").get(name);
        }
        return object.path("patternProperties")
                .propertyStream()
                .filter(pattern -> matches(pattern.getKey(), name))
                .map(Map.Entry::getValue)
                .findFirst()
                .orElse(object.path("additionalProperties"));
    }

    private boolean matches(String pattern, String name) {
        comparison.step();
        try {
            return JsonPatterns.compile(pattern).test(name);
        } catch (IllegalArgumentException unusable) {
            // Only a stored schema can have an invalid pattern, and it must stay comparable.
            return false;
        }
    }

    private Findings others(JsonNode read, JsonNode written) {
        boolean isClosing = JsonKeywords.allowsNothing(read)
                ? !JsonKeywords.allowsNothing(written)
                : JsonKeywords.allowsAll(written) && !JsonKeywords.allowsAll(read);
        return isClosing
                ? unlessLenient(
                        "limits additionalProperties in " + comparison.reader() + " more than in "
                                + comparison.writer(),
                        "keep additionalProperties as it was, or " + LENIENT)
                : inner.apply(read, written).within("[]");
    }

    private Findings unlessLenient(String problem, String cure) {
        return comparison.isLenient() ? Findings.NONE : Findings.refusal(problem, cure);
    }

    private Findings required(JsonNode reader, JsonNode writer) {
        return added(reader.path("required"), writer.path("required"))
                .filter(name -> !reader.path("properties").path(name).has("default"))
                .map(name -> Findings.refusal(
                                "is required in " + comparison.reader() + ", but not in " + comparison.writer(),
                                comparison.cure("give it a default, or leave it optional", "keep it required"))
                        .within(name))
                .reduce(Findings.NONE, Findings::and);
    }

    private static Stream<String> added(JsonNode names, JsonNode earlier) {
        Set<String> known = earlier.valueStream().map(JsonNode::asText).collect(Collectors.toSet());
        return names.valueStream().map(JsonNode::asText).filter(name -> !known.contains(name));
    }

    private Findings dependencies(JsonNode reader, JsonNode writer) {
        Findings found = Findings.NONE;
        for (String keyword : List.of("dependencies", "dependentRequired", "dependentSchemas")) {
            for (Map.Entry<String, JsonNode> dependency : reader.path(keyword).properties()) {
                JsonNode demanded = dependency.getValue();
                JsonNode promised = writer.path(keyword).path(dependency.getKey());
                boolean follows = demanded.isArray()
                        ? added(demanded, promised).findAny().isEmpty()
                        : inner.apply(demanded, promised).isCompatible();
                if (!follows) {
                    found = found.and(Findings.refusal(
                                    "has " + keyword + " in " + comparison.reader() + " that " + comparison.writer()
                                            + " lacks",
                                    comparison.cure("leave them out", "keep them"))
                            .within(dependency.getKey()));
                }
            }
        }
        return found;
    }

    Findings items(JsonNode reader, JsonNode writer) {
        Findings found = inner.apply(rest(reader), rest(writer)).within("[]");
        for (int index = 0; index < Math.max(tuple(reader).size(), tuple(writer).size()); index++) {
            found = found.and(
                    inner.apply(item(reader, index), item(writer, index)).within("[" + index + "]"));
        }
        return found;
    }

    /** Before draft 2020-12 a tuple is an array under {@code items}. */
    private static JsonNode tuple(JsonNode array) {
        return array.path(array.path("items").isArray() ? "items" : "prefixItems");
    }

    private static JsonNode rest(JsonNode array) {
        return array.path(array.path("items").isArray() ? "additionalItems" : "items");
    }

    private static JsonNode item(JsonNode array, int index) {
        return tuple(array).has(index) ? tuple(array).get(index) : rest(array);
    }
}
