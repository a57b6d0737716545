package io.lograft.table.decode;

import io.lograft.table.column.TableValueType;

/**
 * A record's key or value, decoded for an Iceberg row. Those of the same schema and type share one instance of {@code
 * shape}.
 *
 * @param value has the form that the shape describes
 * @param messageType the full name of a Protobuf message; null in the other formats
 * @param title the title of a JSON Schema, which is the name of Kafka Connect's schema; otherwise empty
 */
public record DecodedTableRow(TableValueType shape, Object value, String messageType, String title) {

    /** Returns a row that has neither a Protobuf message type nor a title. */
    public static DecodedTableRow of(TableValueType shape, Object value) {
        return new DecodedTableRow(shape, value, null, "");
    }

    /** Returns the full name of a Protobuf message or an Avro record, and otherwise an empty text. */
    public String typeName() {
        if (messageType != null) {
            return messageType;
        }
        return shape instanceof TableValueType.Struct struct ? struct.recordName() : "";
    }
}
