package io.lograft.table.column;

import java.util.List;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.apache.iceberg.types.Type;
import org.apache.iceberg.types.Types;

/**
 * The format-independent type of a record value that is decoded for an Iceberg table. Every value may be null. In Java,
 * a scalar has the class that Iceberg's generic records use, a struct is an array in field order, and lists and maps
 * are a {@code List} and a {@code Map}. A {@link FlawedValue} may stand in for any of them.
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
    Scalar LOCAL_TIMESTAMP = new Scalar(Types.TimestampType.withoutZone());
    Scalar DATE = new Scalar(Types.DateType.get());
    TableValueType JSON = new AsJson();

    record Scalar(Type.PrimitiveType type) implements TableValueType {}

    /** A recursive, empty or open-ended part. Its value is a String. */
    record AsJson() implements TableValueType {}

    /**
     * A date, time or decimal that a schema declares by a convention, such as Debezium's dates, which are ints. A new
     * column gets the declared type. A column that has the plain type already keeps it.
     *
     * @param unit what a plain number counts, so that no column mixes two units; empty for other plain types
     * @param toType converts the decoded value for a column of the declared type
     * @param toPlain converts it for a column of the plain type
     */
    record Declared(
            Scalar type, UnaryOperator<Object> toType, TableValueType plain, UnaryOperator<Object> toPlain, String unit)
            implements TableValueType {}

    /**
     * It has at least one field, because Parquet cannot write an empty group.
     *
     * @param isUnion true if the fields are the branches of an Avro union, of which each value has one
     * @param recordName the name of an Avro record; otherwise empty
     */
    record Struct(List<Field> fields, boolean isUnion, String recordName) implements TableValueType {}

    record ListOf(TableValueType element) implements TableValueType {}

    record MapOf(Scalar key, TableValueType value) implements TableValueType {}

    /**
     * A field of a struct.
     *
     * @param identity identifies the field whatever its name is, as in {@code (key of the record)}; may be empty
     * @param aliases the field's former names
     * @param branchName the name that the field's innermost type has as a branch of an Avro union; may be empty
     */
    record Field(String name, TableValueType shape, String identity, Set<String> aliases, String branchName) {
        /** Creates a field that has only a name and a type. */
        public static Field of(String name, TableValueType shape) {
            return new Field(name, shape, "", Set.of(), "");
        }
    }

    /** Returns the type of a database's row, whose dates, times and decimals take no column of their plain types. */
    static TableValueType withoutPlainTypes(TableValueType shape) {
        return switch (shape) {
            case Declared declared ->
                new Declared(declared.type(), declared.toType(), declared.type(), declared.toType(), "");
            case ListOf list -> new ListOf(withoutPlainTypes(list.element()));
            case Struct struct ->
                new Struct(
                        struct.fields().stream()
                                .map(field -> new Field(
                                        field.name(),
                                        withoutPlainTypes(field.shape()),
                                        field.identity(),
                                        field.aliases(),
                                        field.branchName()))
                                .toList(),
                        struct.isUnion(),
                        struct.recordName());
            default -> shape;
        };
    }

    /** Returns the type within all lists and maps. */
    static TableValueType innermost(TableValueType shape) {
        return switch (shape) {
            case ListOf list -> innermost(list.element());
            case MapOf map -> innermost(map.value());
            default -> shape;
        };
    }
}
