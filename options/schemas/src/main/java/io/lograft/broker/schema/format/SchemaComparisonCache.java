package io.lograft.broker.schema.format;

import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.function.BiFunction;

/**
 * Memoizes the result for each pair of reader and writer types during one schema compatibility check. A pair that
 * recurs while it is being compared is assumed compatible, which ends the recursion. If it then fails, the results that
 * may depend on that assumption are discarded.
 */
public final class SchemaComparisonCache<T> {
    private static final class Pair {
        /** Null until it is known. */
        private SchemaCompatibilityIssues found;

        private boolean isOpen;
        private boolean isAssumed;
    }

    private final IdentityHashMap<T, IdentityHashMap<T, Pair>> known = new IdentityHashMap<>();
    private final List<Pair> passed = new ArrayList<>();
    private final SchemaComparisonContext comparison;
    private final BiFunction<T, T, SchemaCompatibilityIssues> rules;

    public SchemaComparisonCache(
            SchemaComparisonContext comparison, BiFunction<T, T, SchemaCompatibilityIssues> rules) {
        this.comparison = comparison;
        this.rules = rules;
    }

    public SchemaCompatibilityIssues compare(T reader, T writer) {
        comparison.step();
        Pair pair = known.computeIfAbsent(reader, first -> new IdentityHashMap<>(2))
                .computeIfAbsent(writer, first -> new Pair());
        if (pair.isOpen) {
            pair.isAssumed = true;
            return SchemaCompatibilityIssues.NONE;
        }
        if (pair.found == null) {
            int passedBefore = passed.size();
            pair.isOpen = true;
            pair.found = rules.apply(reader, writer);
            pair.isOpen = false;
            if (pair.found.isCompatible()) {
                passed.add(pair);
            } else if (pair.isAssumed) {
                while (passed.size() > passedBefore) {
                    passed.removeLast().found = null;
                }
            }
        }
        return pair.found;
    }
}
