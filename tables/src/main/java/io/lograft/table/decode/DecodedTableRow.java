package io.lograft.table.decode;

import io.lograft.table.column.TableValueType;

/**
 * A record value decoded into the fields of an Iceberg row. Values of the same schema and type share one instance of
 * {@code columns}.
 */
@SuppressWarnings("ArrayRecordComponent") // One is made for each record, and none is compared.
public record DecodedTableRow(TableValueType.Struct columns, Object[] fields) {
    /**
     * Wraps a decoded value of the type that these columns were derived from. It is null if a top-level union chose
     * null.
     */
    static DecodedTableRow of(TableValueType.Struct columns, Object value) {
        if (value == null) {
            return new DecodedTableRow(columns, new Object[columns.fields().size()]);
        }
        return new DecodedTableRow(columns, value instanceof Object[] fields ? fields : new Object[] {value});
    }
}
