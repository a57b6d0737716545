package io.lograft.broker.schema.format;

import java.util.List;
import java.util.stream.Stream;

/**
 * The incompatibilities and warnings that a compatibility check found in one part of a schema. Immutable. Paths are
 * relative to that part, so the issues of a named type apply wherever it is used.
 */
public record Findings(List<Finding> refusals, List<Finding> warnings) {
    public static final Findings NONE = new Findings(List.of(), List.of());

    /**
     * Limits the issues kept. Users would not read more, and a type that is used twice at each level would double them
     * each time.
     */
    private static final int KEPT_MAX = 10;

    /** One issue at a field path. {@code text} continues a sentence whose subject is the field. */
    public record Finding(String path, String text) {
        Finding within(String name) {
            return new Finding(path.isEmpty() || path.startsWith("[") ? name + path : name + "." + path, text);
        }

        String message() {
            return (path.isEmpty() ? "the schema " : "field '" + path + "' ") + text;
        }
    }

    public static Findings refusal(String problem, String cure) {
        return new Findings(List.of(new Finding("", problem + "; " + cure)), List.of());
    }

    public static Findings warning(String problem) {
        return new Findings(List.of(), List.of(new Finding("", problem)));
    }

    public boolean isCompatible() {
        return refusals.isEmpty();
    }

    /** Returns these issues with the field {@code name} prepended to their paths. */
    public Findings within(String name) {
        return equals(NONE) ? NONE : new Findings(within(name, refusals), within(name, warnings));
    }

    private static List<Finding> within(String name, List<Finding> findings) {
        return findings.stream().map(finding -> finding.within(name)).toList();
    }

    public Findings and(Findings other) {
        return other.equals(NONE)
                ? this
                : new Findings(joined(refusals, other.refusals), joined(warnings, other.warnings));
    }

    private static List<Finding> joined(List<Finding> first, List<Finding> second) {
        return Stream.concat(first.stream(), second.stream())
                .distinct()
                .limit(KEPT_MAX)
                .toList();
    }

    Verdict verdict() {
        return new Verdict(
                refusals.stream().map(Finding::message).toList(),
                warnings.stream().map(Finding::message).toList());
    }
}
