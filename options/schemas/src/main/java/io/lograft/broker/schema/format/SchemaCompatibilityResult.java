package io.lograft.broker.schema.format;

import java.util.List;
import java.util.stream.Stream;

/**
 * The result of a backward or forward compatibility check of a new schema against an earlier one, as lists of refusals
 * and warnings. Each of these messages names the affected field, the earlier schema and a fix. The factory methods take
 * the earlier schema's name, such as {@code version 3}, as {@code earlierName}.
 *
 * @param warnings changes that are compatible, but give old records another meaning
 */
public record SchemaCompatibilityResult(List<String> refusals, List<String> warnings) {
    public static final SchemaCompatibilityResult COMPATIBLE = new SchemaCompatibilityResult(List.of(), List.of());

    /** Whether the candidate reads the records of the earlier schema. */
    public static SchemaCompatibilityResult backward(
            ParsedSchema candidate, ParsedSchema earlier, String earlierName, CompatibilityPolicy policy) {
        return of(candidate, earlier, SchemaComparisonContext.backward(earlierName, policy));
    }

    /** Whether the earlier schema reads the records of the candidate. */
    public static SchemaCompatibilityResult forward(
            ParsedSchema candidate, ParsedSchema earlier, String earlierName, CompatibilityPolicy policy) {
        return of(earlier, candidate, SchemaComparisonContext.forward(earlierName, policy));
    }

    private static SchemaCompatibilityResult of(
            ParsedSchema reader, ParsedSchema writer, SchemaComparisonContext comparison) {
        if (reader.format() != writer.format()) {
            return refusal("the format is " + comparison.contrast(reader.format(), writer.format())
                    + "; use another subject for another format");
        }
        try {
            return reader.checkCanRead(writer, comparison).toResult();
        } catch (SchemaComparisonContext.StepLimitException | StackOverflowError tooIntricate) {
            return refusal(comparison.reader() + " and " + comparison.writer() + " are too intricate to compare;"
                    + " simplify the schema, or set the subject's compatibility to NONE");
        }
    }

    private static SchemaCompatibilityResult refusal(String message) {
        return new SchemaCompatibilityResult(List.of(message), List.of());
    }

    public boolean isCompatible() {
        return refusals.isEmpty();
    }

    /** Combines both results. */
    public SchemaCompatibilityResult and(SchemaCompatibilityResult other) {
        return new SchemaCompatibilityResult(joined(refusals, other.refusals), joined(warnings, other.warnings));
    }

    private static List<String> joined(List<String> first, List<String> second) {
        return Stream.concat(first.stream(), second.stream()).distinct().toList();
    }
}
