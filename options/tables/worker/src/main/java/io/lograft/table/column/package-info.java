/**
 * Maps the fields of a record schema to the columns of an Iceberg table. The package is pure.
 *
 * <p>Each format describes its values as a {@link io.lograft.table.column.TableValueType}.
 * {@link io.lograft.table.column.IcebergColumnMapping} finds the columns for such a type, or the columns that are
 * needed. {@link io.lograft.table.column.TableColumns} ties each field to its column by id. The mapping is part of the stored format: changing it would give existing tables duplicate columns.
 */
package io.lograft.table.column;
