package io.lograft.broker.schema.format;

import java.util.List;
import java.util.stream.Stream;

/**
 * The incompatibilities and warnings that a compatibility check found in one part of a schema. Immutable. Paths are
 * relative to that part, so the issues of a named type apply wherever it is used.
 */
public record SchemaCompatibilityIssues(List<Issue> refusals, List<Issue> warnings) {
    public static final SchemaCompatibilityIssues NONE = new SchemaCompatibilityIssues(List.of(), List.of());

    /**
     * Limits the issues kept. Users would not read more, and a type that is used twice at each level would double them
     * each time.
     */
    private static final int KEPT_MAX = 10;

    /** One issue at a field path. {@code text} continues a sentence whose subject is the field. */
    public record Issue(String path, String text) {
        Issue within(String name) {
            return new Issue(path.isEmpty() || path.startsWith("[") ? name + path : name + "." + path, text);
        }

        String message() {
            return (path.isEmpty() ? "the schema " : "field '" + path + "' ") + text;
        }
    }

    public static SchemaCompatibilityIssues refusal(String problem, String fix) {
        return new SchemaCompatibilityIssues(List.of(new Issue("", problem + "; " + fix)), List.of());
    }

    public static SchemaCompatibilityIssues warning(String problem) {
        return new SchemaCompatibilityIssues(List.of(), List.of(new Issue("", problem)));
    }

    public boolean isCompatible() {
        return refusals.isEmpty();
    }

    /** Returns these issues with the field {@code name} prepended to their paths. */
    public SchemaCompatibilityIssues within(String name) {
        return equals(NONE) ? NONE : new SchemaCompatibilityIssues(within(name, refusals), within(name, warnings));
    }

    private static List<Issue> within(String name, List<Issue> findings) {
        return findings.stream().map(issue -> issue.within(name)).toList();
    }

    public SchemaCompatibilityIssues and(SchemaCompatibilityIssues other) {
        return other.equals(NONE)
                ? this
                : new SchemaCompatibilityIssues(joined(refusals, other.refusals), joined(warnings, other.warnings));
    }

    private static List<Issue> joined(List<Issue> first, List<Issue> second) {
        return Stream.concat(first.stream(), second.stream())
                .distinct()
                .limit(KEPT_MAX)
                .toList();
    }

    SchemaCompatibilityResult toResult() {
        return new SchemaCompatibilityResult(
                refusals.stream().map(Issue::message).toList(),
                warnings.stream().map(Issue::message).toList());
    }
}
