package io.lograft.table.decode;

import io.lograft.table.column.TableValueType;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;
import org.apache.avro.Schema;
import org.apache.avro.io.BinaryDecoder;
import org.apache.iceberg.types.Types;

/**
 * Maps Avro's primitive and logical types to Iceberg column types. A UUID becomes text, and so does a time of day. A
 * timestamp in nanoseconds stays a number, because a timestamp column would drop digits.
 */
final class AvroToIcebergTypeMapper {
    private static final int UUID_BYTES = 16;

    private AvroToIcebergTypeMapper() {}

    static AvroFieldDecoder of(Schema type) {
        String logical =
                type.getLogicalType() == null ? "" : type.getLogicalType().getName();
        return switch (type.getType()) {
            case BOOLEAN -> new AvroFieldDecoder(TableValueType.BOOLEAN, BinaryDecoder::readBoolean);
            case FLOAT -> new AvroFieldDecoder(TableValueType.FLOAT, BinaryDecoder::readFloat);
            case DOUBLE -> new AvroFieldDecoder(TableValueType.DOUBLE, BinaryDecoder::readDouble);
            case STRING -> named(type, new AvroFieldDecoder(TableValueType.STRING, BinaryDecoder::readString));
            case ENUM -> {
                List<String> symbols = type.getEnumSymbols();
                yield new AvroFieldDecoder(TableValueType.STRING, in -> symbols.get(in.readEnum()));
            }
            case INT -> ofInt(type, logical);
            case LONG -> ofLong(type, logical);
            case BYTES, FIXED -> ofBytes(type, logical);
            default -> throw new IllegalArgumentException(type.getType() + " is no scalar");
        };
    }

    /** Gives the decoder the type that Kafka Connect declares by a name, if there is one. */
    static AvroFieldDecoder named(Schema type, AvroFieldDecoder plain) {
        String name = Objects.requireNonNullElse(type.getProp("connect.name"), type.getFullName());
        return new AvroFieldDecoder(DeclaredColumnTypes.named(name, plain.shape()), plain.reading());
    }

    private static AvroFieldDecoder ofInt(Schema type, String logical) {
        return switch (logical) {
            case "date" -> counted(TableValueType.DATE, ColumnConversions::date);
            case "time-millis" ->
                counted(TableValueType.STRING, count -> ColumnConversions.timeOfDay(count, 1_000_000));
            default -> named(type, new AvroFieldDecoder(TableValueType.INT, BinaryDecoder::readInt));
        };
    }

    private static AvroFieldDecoder ofLong(Schema type, String logical) {
        long microsEach = logical.endsWith("millis") ? 1_000 : 1;
        return switch (logical) {
            case "time-micros" -> counted(TableValueType.STRING, count -> ColumnConversions.timeOfDay(count, 1_000));
            case "timestamp-millis", "timestamp-micros" ->
                counted(TableValueType.INSTANT, count -> IcebergTimestamps.instant(count, microsEach));
            case "local-timestamp-millis", "local-timestamp-micros" ->
                counted(
                        TableValueType.LOCAL_TIMESTAMP,
                        count -> IcebergTimestamps.instant(count, microsEach).toLocalDateTime());
            default -> named(type, new AvroFieldDecoder(TableValueType.LONG, BinaryDecoder::readLong));
        };
    }

    /** Avro encodes ints and longs alike. */
    private static AvroFieldDecoder counted(TableValueType type, Function<Long, Object> conversion) {
        return new AvroFieldDecoder(type, in -> ColumnConversions.orFlawed(in.readLong(), conversion));
    }

    private static AvroFieldDecoder ofBytes(Schema type, String logical) {
        Optional<Types.DecimalType> declared =
                DeclaredColumnTypes.decimalType(type.getObjectProp("precision"), scaleOf(type));
        if (declared.isPresent()) {
            Types.DecimalType decimal = declared.get();
            Function<byte[], Object> conversion =
                    bytes -> ColumnConversions.decimal(ColumnConversions.number(bytes, decimal.scale()), decimal);
            return new AvroFieldDecoder(
                    new TableValueType.Scalar(decimal), in -> ColumnConversions.orFlawed(bytes(type, in), conversion));
        }
        if (logical.equals("uuid") && type.getType() == Schema.Type.FIXED && type.getFixedSize() == UUID_BYTES) {
            return new AvroFieldDecoder(TableValueType.STRING, in -> {
                ByteBuffer halves = ByteBuffer.wrap(bytes(type, in));
                return new UUID(halves.getLong(), halves.getLong()).toString();
            });
        }
        return new AvroFieldDecoder(TableValueType.BINARY, in -> ByteBuffer.wrap(bytes(type, in)));
    }

    /** Returns the declared scale of a decimal, and null for other types. */
    private static Object scaleOf(Schema type) {
        if ("decimal".equals(type.getProp("logicalType"))) {
            return Objects.requireNonNullElse(type.getObjectProp("scale"), 0);
        }
        return DeclaredColumnTypes.CONNECT_DECIMAL.equals(type.getProp("connect.name"))
                        && type.getObjectProp("connect.parameters") instanceof Map<?, ?> parameters
                ? parameters.get("scale")
                : null;
    }

    private static byte[] bytes(Schema type, BinaryDecoder in) throws IOException {
        byte[] bytes = new byte[type.getType() == Schema.Type.FIXED ? type.getFixedSize() : (int) in.readLong()];
        in.readFixed(bytes);
        return bytes;
    }
}
