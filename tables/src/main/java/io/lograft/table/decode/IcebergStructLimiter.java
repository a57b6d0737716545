package io.lograft.table.decode;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Supplier;

/**
 * Limits how far a schema's nested types expand into Iceberg struct columns. Types that are empty, recursive, or beyond
 * the field or depth limit become JSON text. Without limits, a few types that each use the next one twice would expand
 * to millions of fields.
 */
final class IcebergStructLimiter {
    static final int FIELDS_MAX = 1_000;
    private static final int DEPTH_MAX = 16;

    private final Deque<Object> open = new ArrayDeque<>();
    private int fieldsLeft = FIELDS_MAX;

    /** Compiles a type as a struct if the limits allow it, and otherwise as JSON. Types are compared by identity. */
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
