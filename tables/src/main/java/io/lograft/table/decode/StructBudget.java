package io.lograft.table.decode;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Supplier;

/**
 * Decides which records, messages and objects of one schema become structs. The others become JSON text: those that are
 * empty, contain themselves, or lie beyond the limits. A few types that each use the next one twice have millions of fields.
 */
final class StructBudget {
    static final int FIELDS_MAX = 1_000;
    private static final int DEPTH_MAX = 16;

    private final Deque<Object> open = new ArrayDeque<>();
    private int fieldsLeft = FIELDS_MAX;

    /** Compiles a type in one of the two ways. Types are compared by identity. */
    @SuppressWarnings("ReferenceEquality")
    <T> T compile(Object type, int fieldCount, Supplier<T> asStruct, Supplier<T> asJson) {
        if (fieldCount == 0
                || fieldCount > fieldsLeft
                || open.size() == DEPTH_MAX
                || open.stream().anyMatch(outer -> outer == type)) {
            return asJson.get();
        }
        fieldsLeft -= fieldCount;
        open.push(type);
        T compiled = asStruct.get();
        open.pop();
        return compiled;
    }
}
