package io.lograft.broker.schema.format.json;

import com.fasterxml.jackson.databind.JsonNode;
import io.lograft.broker.schema.format.Comparison;
import io.lograft.broker.schema.format.DecodeException;
import io.lograft.broker.schema.format.Findings;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.BiPredicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Compares the keywords of two JSON Schemas that have at most one type, and combine no others. */
final class JsonKeywords {
    /** Confluent's verdicts ignore these, so a change gets only a warning. */
    private static final List<String> NOT_COMPARED = List.of(
            "if",
            "then",
            "else",
            "contains",
            "minContains",
            "maxContains",
            "propertyNames",
            "patternProperties",
            "unevaluatedItems",
            "unevaluatedProperties");

    private static final Set<String> CONSTRAINING = Stream.concat(
                    NOT_COMPARED.stream(),
                    Stream.of(
                            ("$ref allOf anyOf oneOf not type enum const minLength maxLength pattern minimum maximum exclusiveMinimum"
                                            + " exclusiveMaximum multipleOf minItems maxItems uniqueItems items prefixItems additionalItems minProperties"
                                            + " maxProperties properties additionalProperties required dependencies dependentRequired dependentSchemas")
                                    .split(" ", -1)))
            .collect(Collectors.toUnmodifiableSet());

    private final Comparison comparison;
    private final BiFunction<JsonNode, JsonNode, Findings> reversed;
    private final JsonMembers members;

    /** Both functions take the reader's and the writer's schema. With {@code reversed} the writer's is to read. */
    JsonKeywords(
            Comparison comparison,
            BiFunction<JsonNode, JsonNode, Findings> inner,
            BiFunction<JsonNode, JsonNode, Findings> reversed) {
        this.comparison = comparison;
        this.reversed = reversed;
        this.members = new JsonMembers(comparison, inner);
    }

    /** An absent schema allows all too. */
    static boolean allowsAll(JsonNode schema) {
        return !allowsNothing(schema)
                && schema.propertyStream().noneMatch(keyword -> CONSTRAINING.contains(keyword.getKey()));
    }

    static boolean allowsNothing(JsonNode schema) {
        return schema.isBoolean() && !schema.booleanValue();
    }

    /** The type that a schema names, or that it evidently means. Empty if it has none. */
    static String type(JsonNode schema) {
        if (schema.has("type")) {
            return schema.get("type").asText();
        }
        List<String> ofValues =
                values(schema).map(JsonKeywords::typeOfValue).distinct().toList();
        if (ofValues.size() == 1) {
            return ofValues.getFirst();
        }
        return schema.has("properties") ? "object" : schema.has("items") ? "array" : "";
    }

    private static String typeOfValue(JsonNode value) {
        return value.isIntegralNumber() ? "integer" : value.getNodeType().name().toLowerCase(Locale.ROOT);
    }

    private static Stream<JsonNode> values(JsonNode schema) {
        return schema.has("const")
                ? Stream.of(schema.get("const"))
                : schema.path("enum").valueStream();
    }

    Findings compare(JsonNode reader, JsonNode writer) {
        if (allowsNothing(reader)) {
            return Findings.refusal(
                    "is forbidden in " + comparison.reader() + ", but not in " + comparison.writer(),
                    "keep it as it was");
        }
        String read = reader.path("type").asText("");
        String written = type(writer);
        if (!read.isEmpty() && !read.equals(written) && !(read.equals("number") && written.equals("integer"))) {
            return Findings.refusal(
                    "is " + comparison.contrast(read, written.isEmpty() ? "of any type" : written),
                    comparison.cure("keep the type, or allow both", "keep the type"));
        }
        Stream<String> types =
                written.isEmpty() ? Stream.of("string", "number", "array", "object") : Stream.of(written);
        return types.map(type -> ofType(type, reader, writer))
                .reduce(enums(reader, writer), Findings::and)
                .and(demands(
                        reader,
                        writer,
                        "not",
                        (mine, theirs) -> reversed.apply(mine, theirs).isCompatible()))
                .and(notCompared(reader, writer));
    }

    private Findings ofType(String type, JsonNode reader, JsonNode writer) {
        return switch (type) {
            case "string" ->
                bounds(reader, writer, "minLength", "maxLength")
                        .and(demands(reader, writer, "pattern", JsonNode::equals));
            case "number", "integer" ->
                bounds(reader, writer, "minimum", "maximum")
                        .and(bounds(reader, writer, "exclusiveMinimum", "exclusiveMaximum"))
                        .and(demands(reader, writer, "multipleOf", JsonKeywords::divides));
            case "array" ->
                bounds(reader, writer, "minItems", "maxItems")
                        .and(demands(reader, writer, "uniqueItems", JsonNode::equals))
                        .and(members.items(reader, writer));
            case "object" ->
                bounds(reader, writer, "minProperties", "maxProperties").and(members.properties(reader, writer));
            default -> Findings.NONE;
        };
    }

    private Findings enums(JsonNode reader, JsonNode writer) {
        if (!reader.has("enum") && !reader.has("const")) {
            return Findings.NONE;
        }
        if (!writer.has("enum") && !writer.has("const")) {
            return Findings.refusal(
                    "has a list of values in " + comparison.reader() + ", but none in " + comparison.writer(),
                    comparison.cure("leave the list out", "keep the list"));
        }
        Set<JsonNode> known = values(reader).collect(Collectors.toSet());
        List<JsonNode> lost =
                values(writer).filter(value -> !known.contains(value)).toList();
        return lost.isEmpty()
                ? Findings.NONE
                : Findings.refusal(
                        "has the values " + DecodeException.shortened(lost.toString()) + " in " + comparison.writer()
                                + ", but not in " + comparison.reader(),
                        comparison.cure("keep them", "leave them out"));
    }

    private Findings bounds(JsonNode reader, JsonNode writer, String lower, String upper) {
        return demands(reader, writer, lower, (mine, theirs) -> isAtMost(mine, theirs))
                .and(demands(reader, writer, upper, (mine, theirs) -> isAtMost(theirs, mine)));
    }

    /** In draft 4 the exclusive bounds are booleans. */
    private static boolean isAtMost(JsonNode low, JsonNode high) {
        return (low.isNumber() && high.isNumber())
                ? low.decimalValue().compareTo(high.decimalValue()) <= 0
                : low.equals(high);
    }

    private static boolean divides(JsonNode divisor, JsonNode multiple) {
        return divisor.decimalValue().signum() == 0
                || multiple.decimalValue().remainder(divisor.decimalValue()).signum() == 0;
    }

    /** Passes if the reader does not have the keyword, or if its value follows from the writer's. */
    private Findings demands(
            JsonNode reader, JsonNode writer, String keyword, BiPredicate<JsonNode, JsonNode> follows) {
        JsonNode mine = reader.path(keyword);
        JsonNode theirs = writer.path(keyword);
        if (mine.isMissingNode() || allowsNothing(mine) || (!theirs.isMissingNode() && follows.test(mine, theirs))) {
            return Findings.NONE;
        }
        return Findings.refusal(
                "has " + keyword + " " + comparison.contrast(shown(mine), shown(theirs)),
                comparison.cure("do not add or tighten it", "do not remove or loosen it"));
    }

    private static String shown(JsonNode value) {
        return value.isMissingNode() ? "none" : DecodeException.shortened(value.toString());
    }

    private Findings notCompared(JsonNode reader, JsonNode writer) {
        return NOT_COMPARED.stream()
                .filter(keyword -> reader.has(keyword) && !reader.get(keyword).equals(writer.get(keyword)))
                .map(keyword -> Findings.warning("has another '" + keyword + "' in " + comparison.reader() + " than in "
                        + comparison.writer() + ", and this keyword is not compared"))
                .reduce(Findings.NONE, Findings::and);
    }
}
