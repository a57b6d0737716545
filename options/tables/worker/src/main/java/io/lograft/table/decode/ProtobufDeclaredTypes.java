package io.lograft.table.decode;

import com.google.protobuf.Descriptors.FieldDescriptor;
import io.lograft.table.column.TableValueType;
import java.math.BigDecimal;
import java.time.LocalDate;
import java.time.LocalTime;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** Gives Iceberg column types to the Protobuf messages that stand for dates, times and decimals. */
final class ProtobufDeclaredTypes {
    private static final int DECIMAL_CHARS_MAX = 1_000;

    private ProtobufDeclaredTypes() {}

    /**
     * Returns the declared type of one value of the field, or else the plain type.
     *
     * @param parameters those in the field's option {@code confluent.field_meta}
     */
    static TableValueType of(FieldDescriptor field, Map<String, String> parameters, TableValueType plain) {
        if (!(plain instanceof TableValueType.Struct struct)) {
            return DeclaredColumnTypes.named(parameters.get("connect.name"), plain);
        }
        String name = field.getMessageType().getFullName();
        return switch (name) {
            case "confluent.type.Decimal" ->
                DeclaredColumnTypes.scaledDecimal(
                        plain,
                        DeclaredColumnTypes.decimalType(parameters.get("precision"), parameters.get("scale"))
                                .orElse(DeclaredColumnTypes.ANY_DECIMAL));
            case "google.type.Decimal" ->
                convert(
                        struct,
                        List.of(TableValueType.STRING),
                        new TableValueType.Scalar(DeclaredColumnTypes.ANY_DECIMAL),
                        parts -> decimal((String) parts[0]));
            case "google.type.Date" ->
                convert(
                        struct,
                        List.of(TableValueType.INT, TableValueType.INT, TableValueType.INT),
                        TableValueType.DATE,
                        parts -> date((Integer) parts[0], (Integer) parts[1], (Integer) parts[2]));
            case "google.type.TimeOfDay" ->
                convert(
                        struct,
                        List.of(TableValueType.INT, TableValueType.INT, TableValueType.INT, TableValueType.INT),
                        TableValueType.STRING,
                        ProtobufDeclaredTypes::timeOfDay);
            // Kafka Connect's converter nests the message in that of the row.
            default ->
                name.endsWith(".VariableScaleDecimal")
                        ? DeclaredColumnTypes.named(DeclaredColumnTypes.VARIABLE_DECIMAL, plain)
                        : plain;
        };
    }

    /** A schema may have its own message of the same name, so the types of the fields are checked. */
    private static TableValueType convert(
            TableValueType.Struct plain,
            List<TableValueType> expected,
            TableValueType.Scalar type,
            Function<Object[], Object> conversion) {
        if (!plain.fields().stream().map(TableValueType.Field::shape).toList().equals(expected)) {
            return plain;
        }
        return DeclaredColumnTypes.of(type, plain, value -> {
            for (Object part : (Object[]) value) {
                if (part == null) {
                    throw new IllegalArgumentException("a part of the value is missing");
                }
            }
            return conversion.apply((Object[]) value);
        });
    }

    private static Object decimal(String text) {
        if (text.length() > DECIMAL_CHARS_MAX) {
            throw new IllegalArgumentException("a decimal has " + text.length() + " characters");
        }
        return ColumnConversions.decimal(
                text.isEmpty() ? BigDecimal.ZERO : new BigDecimal(text), DeclaredColumnTypes.ANY_DECIMAL);
    }

    private static LocalDate date(int year, int month, int day) {
        if (year == 0) {
            throw new IllegalArgumentException("a date has no year");
        }
        return ColumnConversions.date(LocalDate.of(year, month, day).toEpochDay());
    }

    private static String timeOfDay(Object[] parts) {
        LocalTime time = LocalTime.of((Integer) parts[0], (Integer) parts[1], (Integer) parts[2], (Integer) parts[3]);
        return ColumnConversions.timeOfDay(time.toNanoOfDay(), 1);
    }
}
