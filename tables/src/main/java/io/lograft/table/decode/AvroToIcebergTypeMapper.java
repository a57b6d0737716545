package io.lograft.table.decode;

import io.lograft.broker.schema.format.PayloadDecodeException;
import io.lograft.table.column.TableValueType;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.UUID;
import org.apache.avro.Schema;
import org.apache.avro.io.BinaryDecoder;
import org.apache.iceberg.types.Types;

/**
 * Maps Avro's primitive and logical types to Iceberg column types. A UUID becomes text, and so does a time of day,
 * because Spark cannot read a table with a time column. A timestamp in nanoseconds stays a number, because a timestamp
 * column would drop digits.
 */
final class AvroToIcebergTypeMapper {
    private static final int DIGITS_MAX = 38;
    private static final int UUID_BYTES = 16;

    private AvroToIcebergTypeMapper() {}

    static AvroFieldDecoder of(Schema type) {
        String logical =
                type.getLogicalType() == null ? "" : type.getLogicalType().getName();
        return switch (type.getType()) {
            case BOOLEAN -> new AvroFieldDecoder(TableValueType.BOOLEAN, BinaryDecoder::readBoolean);
            case FLOAT -> new AvroFieldDecoder(TableValueType.FLOAT, BinaryDecoder::readFloat);
            case DOUBLE -> new AvroFieldDecoder(TableValueType.DOUBLE, BinaryDecoder::readDouble);
            case STRING -> new AvroFieldDecoder(TableValueType.STRING, BinaryDecoder::readString);
            case ENUM -> {
                List<String> symbols = type.getEnumSymbols();
                yield new AvroFieldDecoder(TableValueType.STRING, in -> symbols.get(in.readEnum()));
            }
            case INT -> ofInt(logical);
            case LONG -> ofLong(logical);
            case BYTES, FIXED -> ofBytes(type, logical);
            default -> throw new IllegalArgumentException(type.getType() + " is no scalar");
        };
    }

    private static AvroFieldDecoder ofInt(String logical) {
        return switch (logical) {
            case "date" ->
                new AvroFieldDecoder(
                        new TableValueType.Scalar(Types.DateType.get()), in -> LocalDate.ofEpochDay(in.readInt()));
            case "time-millis" -> new AvroFieldDecoder(TableValueType.STRING, in -> timeOfDay(in.readInt(), 1_000_000));
            default -> new AvroFieldDecoder(TableValueType.INT, BinaryDecoder::readInt);
        };
    }

    private static AvroFieldDecoder ofLong(String logical) {
        long microsEach = logical.endsWith("millis") ? 1_000 : 1;
        return switch (logical) {
            case "time-micros" -> new AvroFieldDecoder(TableValueType.STRING, in -> timeOfDay(in.readLong(), 1_000));
            case "timestamp-millis", "timestamp-micros" ->
                new AvroFieldDecoder(
                        TableValueType.INSTANT, in -> IcebergTimestamps.instant(in.readLong(), microsEach));
            case "local-timestamp-millis", "local-timestamp-micros" ->
                new AvroFieldDecoder(
                        new TableValueType.Scalar(Types.TimestampType.withoutZone()),
                        in -> IcebergTimestamps.instant(in.readLong(), microsEach)
                                .toLocalDateTime());
            default -> new AvroFieldDecoder(TableValueType.LONG, BinaryDecoder::readLong);
        };
    }

    private static String timeOfDay(long count, long nanosEach) {
        return DateTimeFormatter.ISO_LOCAL_TIME.format(LocalTime.ofNanoOfDay(Math.multiplyExact(count, nanosEach)));
    }

    private static AvroFieldDecoder ofBytes(Schema type, String logical) {
        OptionalInt scale = decimalScale(type);
        if (scale.isPresent()) {
            // Kafka Connect declares 64 digits, or none, if it does not know them.
            int digits = type.getObjectProp("precision") instanceof Integer declared
                            && declared >= Math.max(1, scale.getAsInt())
                    ? Math.min(declared, DIGITS_MAX)
                    : DIGITS_MAX;
            Types.DecimalType decimal = Types.DecimalType.of(digits, scale.getAsInt());
            return new AvroFieldDecoder(new TableValueType.Scalar(decimal), in -> decimal(bytes(type, in), decimal));
        }
        if (logical.equals("uuid") && type.getType() == Schema.Type.FIXED && type.getFixedSize() == UUID_BYTES) {
            return new AvroFieldDecoder(TableValueType.STRING, in -> {
                ByteBuffer halves = ByteBuffer.wrap(bytes(type, in));
                return new UUID(halves.getLong(), halves.getLong()).toString();
            });
        }
        return new AvroFieldDecoder(TableValueType.BINARY, in -> ByteBuffer.wrap(bytes(type, in)));
    }

    /**
     * Returns the scale of an Avro decimal type. Returns empty for other types, and for a scale that no Iceberg column
     * supports.
     */
    private static OptionalInt decimalScale(Schema type) {
        Object scale = null;
        if ("decimal".equals(type.getProp("logicalType"))) {
            scale = Objects.requireNonNullElse(type.getObjectProp("scale"), 0);
        } else if ("org.apache.kafka.connect.data.Decimal".equals(type.getProp("connect.name"))
                && type.getObjectProp("connect.parameters") instanceof Map<?, ?> parameters) {
            scale = parameters.get("scale");
        }
        String digits = String.valueOf(scale);
        return digits.matches("[0-9]{1,2}") && Integer.parseInt(digits) <= DIGITS_MAX
                ? OptionalInt.of(Integer.parseInt(digits))
                : OptionalInt.empty();
    }

    private static BigDecimal decimal(byte[] bytes, Types.DecimalType type) throws PayloadDecodeException {
        BigInteger unscaled = new BigInteger(bytes);
        BigDecimal value = new BigDecimal(unscaled, type.scale());
        // Counting the digits of a huge number would take long.
        if (unscaled.bitLength() > 2 * Long.SIZE || value.precision() > type.precision()) {
            throw new PayloadDecodeException("a decimal has more than " + type.precision() + " digits");
        }
        return value;
    }

    private static byte[] bytes(Schema type, BinaryDecoder in) throws IOException {
        byte[] bytes = new byte[type.getType() == Schema.Type.FIXED ? type.getFixedSize() : (int) in.readLong()];
        in.readFixed(bytes);
        return bytes;
    }
}
