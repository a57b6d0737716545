package io.lograft.table.decode;

import io.lograft.table.column.TableValueType;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.format.DateTimeFormatter;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.UnaryOperator;
import org.apache.iceberg.types.Types;
import org.apache.iceberg.util.ByteBuffers;

/**
 * Gives Iceberg column types to the dates, times and decimals that Kafka Connect and Debezium declare by a name, such as
 * {@code io.debezium.time.Date}. The names are the same in all record formats.
 */
final class DeclaredColumnTypes {
    static final String CONNECT_DECIMAL = "org.apache.kafka.connect.data.Decimal";
    static final String VARIABLE_DECIMAL = "io.debezium.data.VariableScaleDecimal";

    /** For decimals whose scale differs from value to value. */
    static final Types.DecimalType ANY_DECIMAL = Types.DecimalType.of(ColumnConversions.DIGITS_MAX, 18);

    private DeclaredColumnTypes() {}

    /** Returns the type that the name declares, or the plain type if the name is null, unknown or does not suit it. */
    static TableValueType named(String name, TableValueType plain) {
        if (name == null) {
            return plain;
        }
        if (plain.equals(TableValueType.INT) || plain.equals(TableValueType.LONG)) {
            return ofNumber(name, plain);
        }
        if (plain.equals(TableValueType.STRING)) {
            return ofText(name);
        }
        return name.equals(VARIABLE_DECIMAL) ? scaledDecimal(plain, ANY_DECIMAL) : plain;
    }

    private static TableValueType ofNumber(String name, TableValueType plain) {
        return switch (name) {
            case "io.debezium.time.Date", "org.apache.kafka.connect.data.Date" ->
                counted(plain, "days", TableValueType.DATE, ColumnConversions::date);
            case "org.apache.kafka.connect.data.Timestamp" ->
                counted(plain, "ms", TableValueType.INSTANT, count -> IcebergTimestamps.instant(count, 1_000));
            case "io.debezium.time.Timestamp" ->
                counted(plain, "ms", TableValueType.LOCAL_TIMESTAMP, count -> local(count, 1_000));
            case "io.debezium.time.MicroTimestamp" ->
                counted(plain, "us", TableValueType.LOCAL_TIMESTAMP, count -> local(count, 1));
            case "io.debezium.time.NanoTimestamp" ->
                counted(
                        plain,
                        "ns",
                        TableValueType.LOCAL_TIMESTAMP,
                        count -> local(0, 1).plusNanos(count));
            case "io.debezium.time.Time", "org.apache.kafka.connect.data.Time" -> timeOfDay(plain, "ms", 1_000_000);
            case "io.debezium.time.MicroTime" -> timeOfDay(plain, "us", 1_000);
            case "io.debezium.time.NanoTime" -> timeOfDay(plain, "ns", 1);
            default -> plain;
        };
    }

    private static LocalDateTime local(long count, long microsEach) {
        return IcebergTimestamps.instant(count, microsEach).toLocalDateTime();
    }

    private static TableValueType timeOfDay(TableValueType plain, String unit, long nanosEach) {
        return counted(plain, unit, TableValueType.STRING, count -> ColumnConversions.timeOfDay(count, nanosEach));
    }

    private static TableValueType counted(
            TableValueType plain, String unit, TableValueType.Scalar type, LongFunction<Object> conversion) {
        return new TableValueType.Declared(
                type,
                value -> ColumnConversions.orFlawed(((Number) value).longValue(), conversion::apply),
                plain,
                UnaryOperator.identity(),
                unit);
    }

    /** Also knows the formats of JSON Schema. */
    private static TableValueType ofText(String name) {
        return switch (name) {
            case "io.debezium.time.ZonedTimestamp", "date-time" ->
                parsed(TableValueType.INSTANT, ColumnConversions::instant);
            case "io.debezium.time.IsoTimestamp" ->
                parsed(
                        TableValueType.LOCAL_TIMESTAMP,
                        text -> ColumnConversions.instant(text).toLocalDateTime());
            case "io.debezium.time.IsoDate", "date" ->
                parsed(
                        TableValueType.DATE,
                        text -> ColumnConversions.date(LocalDate.parse(text, DateTimeFormatter.ISO_DATE)
                                .toEpochDay()));
            default -> TableValueType.STRING;
        };
    }

    /** Returns the type of bytes that JSON has in Base64. */
    static TableValueType base64() {
        return parsed(TableValueType.BINARY, text -> ByteBuffer.wrap(bytesOf(text)));
    }

    private static TableValueType parsed(TableValueType.Scalar type, Function<String, Object> parser) {
        return of(type, TableValueType.STRING, text -> parser.apply((String) text));
    }

    /** Returns a declared type whose conversion may throw as those of {@link ColumnConversions} do. */
    static TableValueType of(TableValueType.Scalar type, TableValueType plain, Function<Object, Object> conversion) {
        return new TableValueType.Declared(
                type, value -> ColumnConversions.orFlawed(value, conversion), plain, UnaryOperator.identity(), "");
    }

    /** Returns the type of a struct that has a decimal's {@code scale} and unscaled {@code value}. */
    static TableValueType scaledDecimal(TableValueType plain, Types.DecimalType type) {
        List<String> names = plain instanceof TableValueType.Struct struct
                ? struct.fields().stream().map(TableValueType.Field::name).toList()
                : List.of();
        int scaleAt = names.indexOf("scale");
        int valueAt = names.indexOf("value");
        if (scaleAt < 0 || valueAt < 0) {
            return plain;
        }
        return of(new TableValueType.Scalar(type), plain, value -> {
            Object[] fields = (Object[]) value;
            if (!(fields[scaleAt] instanceof Number scale)) {
                throw new IllegalArgumentException("a decimal has no scale");
            }
            BigDecimal number = ColumnConversions.number(bytesOf(fields[valueAt]), Math.toIntExact(scale.longValue()));
            return ColumnConversions.decimal(number, type);
        });
    }

    /** Returns the bytes of a buffer or of Base64 text. */
    static byte[] bytesOf(Object value) {
        return switch (value) {
            case String text -> Base64.getDecoder().decode(text);
            case ByteBuffer buffer -> ByteBuffers.toByteArray(buffer);
            case null, default -> throw new IllegalArgumentException("a decimal has no digits");
        };
    }

    /**
     * Returns the column type for a decimal's declared precision and scale, either of which may be null. It is empty if no
     * column has that scale. Kafka Connect declares 64 digits, or none, if it does not know them.
     */
    static Optional<Types.DecimalType> decimalType(Object precision, Object scale) {
        int places = smallNumber(scale);
        if (places < 0 || places > ColumnConversions.DIGITS_MAX) {
            return Optional.empty();
        }
        int digits = smallNumber(precision);
        boolean isUsable = digits >= Math.max(1, places) && digits < ColumnConversions.DIGITS_MAX;
        return Optional.of(Types.DecimalType.of(isUsable ? digits : ColumnConversions.DIGITS_MAX, places));
    }

    private static int smallNumber(Object value) {
        String text = String.valueOf(value);
        return text.matches("[0-9]{1,2}") ? Integer.parseInt(text) : -1;
    }
}
