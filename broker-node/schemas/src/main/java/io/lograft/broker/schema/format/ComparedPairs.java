package io.lograft.broker.schema.format;

import java.util.IdentityHashMap;
import java.util.function.BiFunction;

/** Compares each pair of types once. A pair that is met again while it is compared passes, which ends recursion. */
public final class ComparedPairs<T> {
    private final IdentityHashMap<T, IdentityHashMap<T, Findings>> known = new IdentityHashMap<>();
    private final Comparison comparison;
    private final BiFunction<T, T, Findings> rules;

    public ComparedPairs(Comparison comparison, BiFunction<T, T, Findings> rules) {
        this.comparison = comparison;
        this.rules = rules;
    }

    public Findings compare(T reader, T writer) {
        comparison.step();
        IdentityHashMap<T, Findings> byWriter = known.computeIfAbsent(reader, first -> new IdentityHashMap<>(2));
        Findings found = byWriter.putIfAbsent(writer, Findings.NONE);
        if (found == null) {
            found = rules.apply(reader, writer);
            byWriter.put(writer, found);
        }
        return found;
    }
}
