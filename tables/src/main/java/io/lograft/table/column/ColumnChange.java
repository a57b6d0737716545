package io.lograft.table.column;

import org.apache.iceberg.types.Type;

/** A change of a table's schema. No change drops or renames a column, so queries and old files stay valid. */
public sealed interface ColumnChange {
    /** The parent of the table's own columns. */
    int TOP = -1;

    /**
     * An optional column.
     *
     * @param parentId the struct that gets it
     * @param doc may be null
     */
    record Add(int parentId, String name, Type type, String doc) implements ColumnChange {}

    record Widen(int id, Type.PrimitiveType type) implements ColumnChange {}
}
