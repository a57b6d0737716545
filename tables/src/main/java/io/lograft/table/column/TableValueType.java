package io.lograft.table.column;

import java.util.List;
import org.apache.iceberg.types.Type;
import org.apache.iceberg.types.Types;

/**
 * The format-independent type of a record value that is decoded for an Iceberg table. Every value may be null. In Java,
 * a scalar has the class that Iceberg's generic records use, a struct is an array in field order, and lists and maps
 * are a {@code List} and a {@code Map}.
 */
public sealed interface TableValueType {
    Scalar BOOLEAN = new Scalar(Types.BooleanType.get());
    Scalar INT = new Scalar(Types.IntegerType.get());
    Scalar LONG = new Scalar(Types.LongType.get());
    Scalar FLOAT = new Scalar(Types.FloatType.get());
    Scalar DOUBLE = new Scalar(Types.DoubleType.get());
    Scalar STRING = new Scalar(Types.StringType.get());
    Scalar BINARY = new Scalar(Types.BinaryType.get());
    Scalar INSTANT = new Scalar(Types.TimestampType.withZone());
    TableValueType JSON = new AsJson();

    record Scalar(Type.PrimitiveType type) implements TableValueType {}

    /** A recursive, empty or open-ended part. Its value is a String. */
    record AsJson() implements TableValueType {}

    /** It has at least one field, because Parquet cannot write an empty group. */
    record Struct(List<Field> fields) implements TableValueType {}

    record ListOf(TableValueType element) implements TableValueType {}

    record MapOf(Scalar key, TableValueType value) implements TableValueType {}

    /**
     * A field of a struct.
     *
     * @param message the Protobuf message that has the field; empty in the other formats
     * @param number its number in that message
     */
    record Field(String name, TableValueType shape, String message, int number) {
        public Field(String name, TableValueType shape) {
            this(name, shape, "", 0);
        }
    }

    /** Returns the top-level columns of a value: its fields, or a single column named {@code value}. */
    static Struct asColumns(TableValueType shape) {
        return shape instanceof Struct struct ? struct : new Struct(List.of(new Field("value", shape)));
    }
}
