package io.lograft.table.decode;

import io.lograft.table.column.ValueShape;

/** A decoded value. Values of the same schema and type share the very same shape. */
@SuppressWarnings("ArrayRecordComponent") // One is made for each record, and none is compared.
public record TypedValue(ValueShape.Struct columns, Object[] fields) {
    /** From a value of the shape that these columns were made of. It is null if a whole union has chosen null. */
    static TypedValue of(ValueShape.Struct columns, Object value) {
        if (value == null) {
            return new TypedValue(columns, new Object[columns.fields().size()]);
        }
        return new TypedValue(columns, value instanceof Object[] fields ? fields : new Object[] {value});
    }
}
