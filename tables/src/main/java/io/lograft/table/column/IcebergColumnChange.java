package io.lograft.table.column;

import org.apache.iceberg.types.Type;

/**
 * A change to an Iceberg table's schema, which adds or widens a column. Columns are never dropped or renamed, so
 * queries and old files stay valid.
 */
public sealed interface IcebergColumnChange {
    /** The parent id of top-level columns. */
    int TOP = -1;

    /**
     * An optional column.
     *
     * @param parentId the struct that gets it
     * @param doc may be null
     */
    record Add(int parentId, String name, Type type, String doc) implements IcebergColumnChange {}

    record Widen(int id, Type.PrimitiveType type) implements IcebergColumnChange {}
}
