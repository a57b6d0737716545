package io.lograft.table.upsert;

import io.lograft.table.column.FlawedValue;
import io.lograft.table.column.TableValueType;
import io.lograft.table.column.UnpairedSurrogates;
import io.lograft.table.decode.DecodedTableRow;
import java.io.ByteArrayOutputStream;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.iceberg.util.ByteBuffers;

/**
 * What identifies a row. A decoded key is identified by its values, so it stays the same if its schema gets another id,
 * a wider type, or another order of fields. Tables store these bytes, so the encoding must never change.
 *
 * <p>Whole numbers and texts keep their order when the bytes are compared without a sign. So the bounds of a file tell
 * whether it can have a key.
 *
 * @param form the names and types of the fields, such as {@code (id number, region text)}. Only keys of one form can be
 *     compared
 * @param hasSortedJson true if JSON in the key has an object with several properties
 */
public record RowKey(ByteBuffer bytes, String form, boolean hasSortedJson) {
    private static final String SORTED_JSON = "sorted JSON";
    static final String NO_SCHEMA = "bytes without a schema";

    // Each value begins with one of these.
    private static final int NULL = 1;
    private static final int WHOLE_NUMBER = 2;
    private static final int BYTES = 3;
    private static final int PARTS = 4;

    /** Ends bytes and parts. */
    private static final int END = 0;

    /** Follows a zero within bytes, and precedes the nanoseconds of a time. */
    private static final int ESCAPE = 0xff;

    /** Returns the key of a record whose key has no schema. */
    public static RowKey ofBytes(byte[] key) {
        return new RowKey(ByteBuffer.wrap(key), NO_SCHEMA, false);
    }

    /** Throws if a field of the key does not fit its schema. */
    public static RowKey of(DecodedTableRow key) throws InvalidRecordException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        SortedJson json = new SortedJson();
        write(key.shape(), key.value(), json, out);
        return new RowKey(ByteBuffer.wrap(out.toByteArray()), formOf(key.shape()), json.hasSorted());
    }

    /** Returns the form that Lograft 0.8.0 has stored. It did not sort the properties of JSON. */
    String unsortedForm() {
        return form.replace(SORTED_JSON, "JSON");
    }

    private static String formOf(TableValueType shape) {
        return switch (shape) {
            case TableValueType.Scalar scalar ->
                switch (scalar.type().typeId()) {
                    case INTEGER, LONG, FLOAT, DOUBLE, DECIMAL -> "number";
                    case STRING -> "text";
                    case BINARY, FIXED -> "bytes";
                    default -> scalar.type().typeId().name().toLowerCase(Locale.ROOT);
                };
            case TableValueType.Declared declared -> formOf(declared.type());
            case TableValueType.AsJson json -> SORTED_JSON;
            case TableValueType.Struct struct ->
                indexesByName(struct).stream()
                        .map(struct.fields()::get)
                        .map(field -> field.name() + " " + formOf(field.shape()))
                        .collect(Collectors.joining(", ", "(", ")"));
            case TableValueType.ListOf list -> "list of " + formOf(list.element());
            case TableValueType.MapOf map -> "map of " + formOf(map.value());
        };
    }

    private static List<Integer> indexesByName(TableValueType.Struct struct) {
        return IntStream.range(0, struct.fields().size())
                .boxed()
                .sorted(Comparator.comparing(index -> struct.fields().get(index).name()))
                .toList();
    }

    private static void write(TableValueType shape, Object value, SortedJson json, ByteArrayOutputStream out)
            throws InvalidRecordException {
        if (value instanceof FlawedValue flawed) {
            throw new InvalidRecordException("its key does not fit its schema: " + flawed.reason());
        }
        if (value == null) {
            out.write(NULL);
            return;
        }
        switch (shape) {
            case TableValueType.Scalar _ -> writeScalar(value, out);
            case TableValueType.AsJson _ -> writeText(json.sort((String) value), out);
            case TableValueType.Declared declared -> writeDeclared(declared, value, json, out);
            case TableValueType.Struct struct -> {
                out.write(PARTS);
                for (int index : indexesByName(struct)) {
                    write(struct.fields().get(index).shape(), ((Object[]) value)[index], json, out);
                }
            }
            case TableValueType.ListOf list -> {
                out.write(PARTS);
                for (Object element : (List<?>) value) {
                    write(list.element(), element, json, out);
                }
                out.write(END);
            }
            case TableValueType.MapOf map -> {
                List<Map.Entry<?, ?>> entries = new ArrayList<>(((Map<?, ?>) value).entrySet());
                entries.sort(Comparator.comparing(entry -> entry.getKey().toString()));
                out.write(PARTS);
                for (Map.Entry<?, ?> entry : entries) {
                    write(map.key(), entry.getKey(), json, out);
                    write(map.value(), entry.getValue(), json, out);
                }
                out.write(END);
            }
        }
    }

    /** A column may round a value or refuse it, but two keys that differ must stay apart. */
    private static void writeDeclared(
            TableValueType.Declared declared, Object value, SortedJson json, ByteArrayOutputStream out)
            throws InvalidRecordException {
        Object typed = declared.toType().apply(value);
        if (typed instanceof FlawedValue) {
            out.write(PARTS);
            write(declared.plain(), value, json, out);
        } else {
            writeScalar(typed, out);
        }
    }

    private static void writeScalar(Object value, ByteArrayOutputStream out) {
        switch (value) {
            case Integer _, Long _ -> writeWhole(((Number) value).longValue(), out);
            case BigDecimal number -> writeDecimal(number, out);
            case Number real
            when Double.isFinite(real.doubleValue()) -> writeDecimal(BigDecimal.valueOf(real.doubleValue()), out);
            case LocalDate date -> writeWhole(date.toEpochDay(), out);
            case LocalDateTime time -> writeTime(time.toInstant(ZoneOffset.UTC), out);
            case OffsetDateTime time -> writeTime(time.toInstant(), out);
            case ByteBuffer buffer -> writeBytes(ByteBuffers.toByteArray(buffer), out);
            case byte[] bytes -> writeBytes(bytes, out);
            default -> writeText(value.toString(), out);
        }
    }

    private static void writeTime(Instant time, ByteArrayOutputStream out) {
        long seconds = time.getEpochSecond();
        int nanos = time.getNano();
        writeWhole(seconds * 1_000_000 + nanos / 1_000, out);
        if (nanos % 1_000 != 0) {
            out.write(ESCAPE);
            writeWhole(nanos % 1_000, out);
        }
    }

    private static void writeDecimal(BigDecimal number, ByteArrayOutputStream out) {
        BigDecimal shortest = number.stripTrailingZeros();
        if (BigDecimal.valueOf(shortest.longValue()).compareTo(shortest) == 0) {
            writeWhole(shortest.longValue(), out);
        } else {
            writeText(shortest.toString(), out);
        }
    }

    private static void writeWhole(long number, ByteArrayOutputStream out) {
        out.write(WHOLE_NUMBER);
        out.writeBytes(
                ByteBuffer.allocate(Long.BYTES).putLong(number ^ Long.MIN_VALUE).array());
    }

    private static void writeText(String text, ByteArrayOutputStream out) {
        writeBytes(UnpairedSurrogates.escaped(text, "\0").getBytes(StandardCharsets.UTF_8), out);
    }

    private static void writeBytes(byte[] bytes, ByteArrayOutputStream out) {
        out.write(BYTES);
        for (byte each : bytes) {
            out.write(each);
            if (each == END) {
                out.write(ESCAPE);
            }
        }
        out.write(END);
    }
}
