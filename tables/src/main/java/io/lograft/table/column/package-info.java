/**
 * Maps the fields of a schema to the columns of a table. The package is pure.
 *
 * <p>Each format describes its values as a {@link io.lograft.table.column.ValueShape}. {@link
 * io.lograft.table.column.ColumnMapping} finds the columns for a shape, or the changes that create them. The mapping is
 * a stored format: after a change of it, existing tables would get second columns.
 */
package io.lograft.table.column;
