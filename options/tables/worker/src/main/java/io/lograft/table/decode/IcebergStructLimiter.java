package io.lograft.table.decode;

import io.lograft.table.column.TableColumns;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.Supplier;

/**
 * Decides how far a schema's nested types expand into Iceberg struct columns. A field keeps the form that the table has
 * for it. Otherwise types that are empty, recursive, or beyond the field or depth limit become JSON text. Without limits,
 * a few types that each use the next one twice would expand to millions of fields.
 */
final class IcebergStructLimiter {
    private static final int FIELDS_MAX = 2_500;
    private static final int DEPTH_MAX = 16;

    /** Lograft 0.5.0 wrote a value with more fields as JSON text. */
    private static final int FORMER_FIELDS_MAX = 1_000;

    private static final List<String> VALUE = List.of(TableColumns.VALUE);

    private final TableColumns table;
    private final Deque<Object> open = new ArrayDeque<>();
    private int fieldsLeft = FIELDS_MAX;

    /** Where the present type is in the table. It is empty for a record's whole value. */
    private List<String> path;

    IcebergStructLimiter(TableColumns table, List<String> path) {
        this.table = table;
        this.path = path;
    }

    /** Compiles a type as a struct, a list or a map, or else as JSON. Types are compared by identity. */
    @SuppressWarnings("ReferenceEquality")
    <T> T compile(Object type, int fieldCount, Supplier<T> asNested, Supplier<T> asJson) {
        boolean isTooLarge = !table.hasNested(path) && (fieldCount > fieldsLeft || open.size() >= DEPTH_MAX);
        // The column "value" may be that of another type of records in the same topic.
        boolean keepsJson = isJsonInTable() && (!path.isEmpty() || fieldCount > FORMER_FIELDS_MAX);
        if (fieldCount == 0 || isTooLarge || keepsJson || open.stream().anyMatch(outer -> outer == type)) {
            return asJson.get();
        }
        fieldsLeft -= fieldCount;
        open.push(type);
        T compiled = asNested.get();
        open.pop();
        return compiled;
    }

    /** Returns true if a choice of JSON objects stays text, as Lograft 0.5.0 wrote it. */
    boolean keepsChoiceAsJson() {
        // At the top level, the column "value" may also be that of a property.
        return isJsonInTable() && (!path.isEmpty() || table.hasInheritedJson());
    }

    /** Returns true if the table has only JSON text at the present place. */
    private boolean isJsonInTable() {
        return table.hasJson(column()) && !table.hasNested(column());
    }

    private List<String> column() {
        return path.isEmpty() ? VALUE : path;
    }

    /** Compiles a field of the present struct. */
    <T> T field(String name, Supplier<T> compilation) {
        return at(TableColumns.within(path, name), compilation);
    }

    /** Compiles the elements of the present list, or the values of the present map. */
    <T> T element(Supplier<T> compilation) {
        return at(TableColumns.within(column(), TableColumns.ELEMENT), compilation);
    }

    private <T> T at(List<String> inner, Supplier<T> compilation) {
        List<String> outer = path;
        path = inner;
        T compiled = compilation.get();
        path = outer;
        return compiled;
    }
}
