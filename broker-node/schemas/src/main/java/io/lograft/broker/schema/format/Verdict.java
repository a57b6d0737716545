package io.lograft.broker.schema.format;

import java.util.List;
import java.util.stream.Stream;

/**
 * The result of a backward or forward compatibility check between two schemas. Each message names the field, the
 * earlier schema and a fix. {@code earlierName} is that schema's name in messages, such as {@code version 3}.
 *
 * @param warnings changes that are compatible, but give old records another meaning
 */
public record Verdict(List<String> refusals, List<String> warnings) {
    public static final Verdict COMPATIBLE = new Verdict(List.of(), List.of());

    /** Whether the candidate reads the records of the earlier schema. */
    public static Verdict backward(
            ParsedSchema candidate, ParsedSchema earlier, String earlierName, CompatibilityPolicy policy) {
        return of(candidate, earlier, Comparison.backward(earlierName, policy));
    }

    /** Whether the earlier schema reads the records of the candidate. */
    public static Verdict forward(
            ParsedSchema candidate, ParsedSchema earlier, String earlierName, CompatibilityPolicy policy) {
        return of(earlier, candidate, Comparison.forward(earlierName, policy));
    }

    private static Verdict of(ParsedSchema reader, ParsedSchema writer, Comparison comparison) {
        if (reader.format() != writer.format()) {
            return refusal("the format is " + comparison.contrast(reader.format(), writer.format())
                    + "; use another subject for another format");
        }
        try {
            return reader.reading(writer, comparison).verdict();
        } catch (Comparison.TooLong | StackOverflowError tooIntricate) {
            return refusal(comparison.reader() + " and " + comparison.writer() + " are too intricate to compare;"
                    + " simplify the schema, or set the subject's compatibility to NONE");
        }
    }

    private static Verdict refusal(String message) {
        return new Verdict(List.of(message), List.of());
    }

    public boolean isCompatible() {
        return refusals.isEmpty();
    }

    /** Combines both results. */
    public Verdict and(Verdict other) {
        return new Verdict(joined(refusals, other.refusals), joined(warnings, other.warnings));
    }

    private static List<String> joined(List<String> first, List<String> second) {
        return Stream.concat(first.stream(), second.stream()).distinct().toList();
    }
}
