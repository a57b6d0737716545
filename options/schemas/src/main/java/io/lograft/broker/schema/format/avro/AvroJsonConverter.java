package io.lograft.broker.schema.format.avro;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.RoundingMode;
import java.nio.ByteBuffer;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.UUID;
import java.util.regex.Pattern;
import org.apache.avro.LogicalTypes;
import org.apache.avro.Schema;

/**
 * Converts Avro values to readable JSON, and scalar values back. Times are in ISO 8601, decimals are numbers, and other
 * bytes are base64. A union appears as the value of its branch.
 */
final class AvroJsonConverter implements AvroValueVisitor {
    /** Printing a number takes more than linear time. */
    private static final int DECIMAL_BYTES_MAX = 256;

    private static final int UUID_BYTES = 16;

    /** The numbers that consist only of characters of Base64. */
    private static final Pattern WHOLE_NUMBER = Pattern.compile("\\+?[0-9]++([eE]\\+?[0-9]++)?");

    private final JsonGenerator out;

    AvroJsonConverter(JsonGenerator out) {
        this.out = out;
    }

    @Override
    public void beginObject() throws IOException {
        out.writeStartObject();
    }

    @Override
    public void name(String name) throws IOException {
        out.writeFieldName(name);
    }

    @Override
    public void endObject() throws IOException {
        out.writeEndObject();
    }

    @Override
    public void beginArray() throws IOException {
        out.writeStartArray();
    }

    @Override
    public void endArray() throws IOException {
        out.writeEndArray();
    }

    @Override
    public void text(String value) throws IOException {
        out.writeString(value);
    }

    @Override
    public void bool(boolean value) throws IOException {
        out.writeBoolean(value);
    }

    @Override
    public void nullValue() throws IOException {
        out.writeNull();
    }

    @Override
    public void integer(Schema schema, long value) throws IOException {
        Optional<String> time = time(logicalType(schema), value);
        if (time.isPresent()) {
            out.writeString(time.get());
        } else {
            out.writeNumber(value);
        }
    }

    /** JSON has no numbers for NaN and the infinities. */
    @Override
    public void real(Number value) throws IOException {
        if (Double.isFinite(value.doubleValue())) {
            out.writeNumber(value.toString());
        } else {
            out.writeString(value.toString());
        }
    }

    @Override
    public void bytes(Schema schema, byte[] bytes) throws IOException {
        OptionalInt scale = decimalScale(schema);
        if (scale.isPresent() && bytes.length > 0 && bytes.length <= DECIMAL_BYTES_MAX) {
            out.writeNumber(new BigDecimal(new BigInteger(bytes), scale.getAsInt()));
        } else if (logicalType(schema).equals("uuid") && bytes.length == UUID_BYTES) {
            ByteBuffer halves = ByteBuffer.wrap(bytes);
            out.writeString(new UUID(halves.getLong(), halves.getLong()).toString());
        } else {
            out.writeString(Base64.getEncoder().encodeToString(bytes));
        }
    }

    /** Avro's parser drops a decimal whose precision is missing or below its scale. Kafka Connect writes both kinds. */
    private static OptionalInt decimalScale(Schema schema) {
        Object scale = null;
        if ("decimal".equals(schema.getProp("logicalType"))) {
            scale = Objects.requireNonNullElse(schema.getObjectProp("scale"), 0);
        } else if ("org.apache.kafka.connect.data.Decimal".equals(schema.getProp("connect.name"))
                && schema.getObjectProp("connect.parameters") instanceof Map<?, ?> parameters) {
            scale = parameters.get("scale");
        }
        String digits = String.valueOf(scale);
        return digits.matches("-?[0-9]{1,9}") ? OptionalInt.of(Integer.parseInt(digits)) : OptionalInt.empty();
    }

    /** The inverse of {@link #integer}. The inverses throw unchecked exceptions if a value does not fit. */
    static long integerOf(Schema schema, JsonNode value) {
        if (value.isNumber()) {
            return value.decimalValue().longValueExact();
        }
        String type = logicalType(schema);
        String text = value.asText();
        if (type.equals("date")) {
            return LocalDate.parse(text).toEpochDay();
        }
        if (type.startsWith("time-")) {
            return unit(type).between(LocalTime.MIDNIGHT, LocalTime.parse(text));
        }
        if (!type.contains("timestamp-")) {
            throw new NumberFormatException(text);
        }
        return unit(type)
                .between(
                        Instant.EPOCH,
                        type.startsWith("local")
                                ? LocalDateTime.parse(text).toInstant(ZoneOffset.UTC)
                                : Instant.parse(text));
    }

    static double realOf(JsonNode value) {
        if (!value.isNumber() && !value.asText().matches("NaN|-?Infinity")) {
            throw new NumberFormatException(value.asText());
        }
        return Double.parseDouble(value.asText());
    }

    static byte[] bytesOf(Schema schema, JsonNode value) {
        OptionalInt scale = decimalScale(schema);
        if (scale.isPresent() && value.isNumber()) {
            BigDecimal scaled = value.decimalValue().setScale(scale.getAsInt(), RoundingMode.UNNECESSARY);
            if (schema.getLogicalType() instanceof LogicalTypes.Decimal decimal
                    && scaled.precision() > decimal.getPrecision()) {
                throw new ArithmeticException("the number has more digits than its precision");
            }
            BigInteger unscaled = scaled.unscaledValue();
            byte[] digits = unscaled.toByteArray();
            byte[] padded = new byte
                    [Math.max(digits.length, schema.getType() == Schema.Type.FIXED ? schema.getFixedSize() : 0)];
            Arrays.fill(padded, (byte) (unscaled.signum() < 0 ? -1 : 0));
            System.arraycopy(digits, 0, padded, padded.length - digits.length, digits.length);
            return padded;
        }
        if (!value.isTextual()) {
            throw new IllegalArgumentException("bytes are written in Base64");
        }
        if (logicalType(schema).equals("uuid")) {
            return HexFormat.of().parseHex(value.asText().replace("-", ""));
        }
        if (scale.isPresent() && !isClearlyBase64(value.asText())) {
            throw new IllegalArgumentException("a decimal is written as a number without quotes");
        }
        return Base64.getDecoder().decode(value.asText());
    }

    /** Java's decoder also accepts texts such as "100", "1250" and "N/A", which would become unrelated amounts. */
    private static boolean isClearlyBase64(String text) {
        return !text.isEmpty()
                && text.length() % 4 == 0
                && !WHOLE_NUMBER.matcher(text).matches();
    }

    private static String logicalType(Schema schema) {
        return schema.getLogicalType() == null ? "" : schema.getLogicalType().getName();
    }

    /**
     * Formats the value of an Avro date or time logical type. Returns empty for any other type or an out-of-range
     * value, which is then shown as a number.
     */
    private static Optional<String> time(String logicalType, long value) {
        try {
            return Optional.ofNullable(
                    switch (logicalType) {
                        case "date" -> LocalDate.ofEpochDay(value).toString();
                        case "time-millis" -> timeOfDay(Math.multiplyExact(value, 1_000_000));
                        case "time-micros" -> timeOfDay(Math.multiplyExact(value, 1_000));
                        case "timestamp-millis", "timestamp-micros", "timestamp-nanos" ->
                            instant(logicalType, value).toString();
                        case "local-timestamp-millis", "local-timestamp-micros", "local-timestamp-nanos" ->
                            DateTimeFormatter.ISO_LOCAL_DATE_TIME.format(
                                    LocalDateTime.ofInstant(instant(logicalType, value), ZoneOffset.UTC));
                        default -> null;
                    });
        } catch (DateTimeException | ArithmeticException outOfRange) {
            return Optional.empty();
        }
    }

    private static String timeOfDay(long nanos) {
        return DateTimeFormatter.ISO_LOCAL_TIME.format(LocalTime.ofNanoOfDay(nanos));
    }

    private static Instant instant(String logicalType, long value) {
        return Instant.EPOCH.plus(value, unit(logicalType));
    }

    private static ChronoUnit unit(String logicalType) {
        return logicalType.endsWith("millis")
                ? ChronoUnit.MILLIS
                : logicalType.endsWith("micros") ? ChronoUnit.MICROS : ChronoUnit.NANOS;
    }
}
