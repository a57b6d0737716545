package io.lograft.broker.schema.format.json;

import com.fasterxml.jackson.databind.JsonNode;
import io.lograft.broker.schema.format.PayloadDecodeException;
import io.lograft.broker.schema.format.SchemaComparisonContext;
import io.lograft.broker.schema.format.SchemaCompatibilityIssues;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.BiPredicate;

/**
 * Compares keywords such as type, enum and bounds between a reader schema and a writer schema, in a JSON Schema
 * compatibility check. The writer schema must imply each keyword of the reader schema. The reader schema that is passed
 * in has no unions or references.
 */
final class JsonSchemaKeywordComparer {
    /** Confluent's compatibility check ignores these keywords, so a change gets only a warning. */
    private static final List<String> NOT_COMPARED =
            List.of("if", "then", "else", "contains", "minContains", "maxContains", "propertyNames");

    private final SchemaComparisonContext comparison;
    private final BiFunction<JsonSchemaConstraints, JsonSchemaConstraints, SchemaCompatibilityIssues> inner;
    private final BiPredicate<JsonNode, JsonNode> isSame;
    private final JsonSchemaPropertyComparer members;

    JsonSchemaKeywordComparer(
            SchemaComparisonContext comparison,
            BiFunction<JsonSchemaConstraints, JsonSchemaConstraints, SchemaCompatibilityIssues> inner,
            BiPredicate<JsonNode, JsonNode> isSame) {
        this.comparison = comparison;
        this.inner = inner;
        this.isSame = isSame;
        this.members = new JsonSchemaPropertyComparer(comparison, inner);
    }

    SchemaCompatibilityIssues compare(JsonSchemaConstraints reader, JsonSchemaConstraints writer) {
        if (reader.allowsNothing()) {
            return SchemaCompatibilityIssues.refusal(
                    "is forbidden in " + comparison.reader() + ", but not in " + comparison.writer(),
                    "keep it as it was");
        }
        String read = reader.all("type").findFirst().map(JsonNode::asText).orElse("");
        List<String> types = writer.types();
        if (!read.isEmpty() && !types.stream().allMatch(type -> JsonSchemaConstraints.includes(read, type))) {
            return SchemaCompatibilityIssues.refusal(
                    "is " + comparison.contrast(read, writer.typeName().isEmpty() ? "of any type" : writer.typeName()),
                    comparison.fixFor("keep the type, or allow both", "keep the type"));
        }
        SchemaCompatibilityIssues found = enums(reader, writer);
        for (String type : types) {
            found = found.and(ofType(type, reader, writer));
        }
        return found.and(demands(
                        reader,
                        writer,
                        "not",
                        (mine, theirs) -> inner.apply(
                                        writer.factory().of(theirs),
                                        reader.factory().of(mine))
                                .isCompatible()))
                .and(notCompared(reader, writer));
    }

    private SchemaCompatibilityIssues ofType(String type, JsonSchemaConstraints reader, JsonSchemaConstraints writer) {
        return switch (type) {
            case "string" ->
                bounds(reader, writer, "minLength", "maxLength")
                        .and(demands(reader, writer, "pattern", JsonNode::equals));
            case "number", "integer" ->
                bound(reader, writer, "minimum", "exclusiveMinimum", 1)
                        .and(bound(reader, writer, "maximum", "exclusiveMaximum", -1))
                        .and(demands(reader, writer, "multipleOf", JsonSchemaKeywordComparer::divides));
            case "array" ->
                bounds(reader, writer, "minItems", "maxItems")
                        .and(demands(reader, writer, "uniqueItems", JsonNode::equals))
                        .and(members.items(reader, writer));
            case "object" ->
                bounds(reader, writer, "minProperties", "maxProperties").and(members.properties(reader, writer));
            default -> SchemaCompatibilityIssues.NONE;
        };
    }

    private SchemaCompatibilityIssues enums(JsonSchemaConstraints reader, JsonSchemaConstraints writer) {
        Optional<Set<JsonNode>> known = reader.values().map(HashSet::new);
        if (known.isEmpty()) {
            return SchemaCompatibilityIssues.NONE;
        }
        Optional<List<JsonNode>> written = writer.values();
        if (written.isEmpty()) {
            return SchemaCompatibilityIssues.refusal(
                    "has a list of values in " + comparison.reader() + ", but none in " + comparison.writer(),
                    comparison.fixFor("leave the list out", "keep the list"));
        }
        List<JsonNode> lost = written.get().stream()
                .filter(value -> !known.get().contains(value))
                .toList();
        return lost.isEmpty()
                ? SchemaCompatibilityIssues.NONE
                : SchemaCompatibilityIssues.refusal(
                        "has the values " + PayloadDecodeException.shortened(lost.toString()) + " in "
                                + comparison.writer() + ", but not in " + comparison.reader(),
                        comparison.fixFor("keep them", "leave them out"));
    }

    private SchemaCompatibilityIssues bounds(
            JsonSchemaConstraints reader, JsonSchemaConstraints writer, String lower, String upper) {
        return demands(reader, writer, lower, (mine, theirs) -> order(mine, theirs) <= 0)
                .and(demands(reader, writer, upper, (mine, theirs) -> order(mine, theirs) >= 0));
    }

    /** An inclusive bound may follow from an exclusive one, and the reverse. The sign is 1 for a lower bound. */
    private SchemaCompatibilityIssues bound(
            JsonSchemaConstraints reader, JsonSchemaConstraints writer, String inclusive, String exclusive, int sign) {
        BiPredicate<JsonNode, JsonNode> isAsWide = (mine, theirs) -> sign * order(mine, theirs) <= 0;
        boolean isInclusiveMet = reader.all(inclusive)
                .allMatch(mine -> writer.all(exclusive).anyMatch(theirs -> isAsWide.test(mine, theirs)));
        boolean isExclusiveMet = reader.all(exclusive)
                .allMatch(mine -> writer.all(inclusive).anyMatch(theirs -> sign * order(mine, theirs) < 0));
        return (isInclusiveMet ? SchemaCompatibilityIssues.NONE : demands(reader, writer, inclusive, isAsWide))
                .and(isExclusiveMet ? SchemaCompatibilityIssues.NONE : demands(reader, writer, exclusive, isAsWide));
    }

    private static int order(JsonNode one, JsonNode other) {
        return one.decimalValue().compareTo(other.decimalValue());
    }

    private static boolean divides(JsonNode divisor, JsonNode multiple) {
        return divisor.decimalValue().signum() == 0
                || multiple.decimalValue().remainder(divisor.decimalValue()).signum() == 0;
    }

    /** Passes if the reader does not have the keyword, or if its value follows from one of the writer's. */
    private SchemaCompatibilityIssues demands(
            JsonSchemaConstraints reader,
            JsonSchemaConstraints writer,
            String keyword,
            BiPredicate<JsonNode, JsonNode> follows) {
        JsonNode mine = reader.plain().getFirst().path(keyword);
        if (mine.isMissingNode()
                || (mine.isBoolean() && !mine.booleanValue())
                || writer.all(keyword).anyMatch(theirs -> follows.test(mine, theirs))) {
            return SchemaCompatibilityIssues.NONE;
        }
        return SchemaCompatibilityIssues.refusal(
                "has " + keyword + " " + comparison.contrast(shown(reader, keyword), shown(writer, keyword)),
                comparison.fixFor("do not add or tighten it", "do not remove or loosen it"));
    }

    private static String shown(JsonSchemaConstraints shape, String keyword) {
        return shape.all(keyword)
                .findFirst()
                .map(value -> PayloadDecodeException.shortened(value.toString()))
                .orElse("none");
    }

    private SchemaCompatibilityIssues notCompared(JsonSchemaConstraints reader, JsonSchemaConstraints writer) {
        return NOT_COMPARED.stream()
                .filter(keyword -> reader.all(keyword)
                        .anyMatch(mine -> writer.all(keyword).noneMatch(theirs -> isSame.test(mine, theirs))))
                .map(keyword ->
                        SchemaCompatibilityIssues.warning("has another '" + keyword + "' in " + comparison.reader()
                                + " than in " + comparison.writer() + ", and this keyword is not compared"))
                .reduce(SchemaCompatibilityIssues.NONE, SchemaCompatibilityIssues::and);
    }
}
