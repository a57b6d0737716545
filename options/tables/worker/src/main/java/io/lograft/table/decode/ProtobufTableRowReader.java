package io.lograft.table.decode;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.lograft.broker.schema.format.PayloadDecodeException;
import io.lograft.broker.schema.format.SchemaEnvelope;
import io.lograft.broker.schema.format.protobuf.ProtobufFieldParameters;
import io.lograft.broker.schema.format.protobuf.ProtobufSchema;
import io.lograft.table.column.FlawedValue;
import io.lograft.table.column.TableRowCellLimiter;
import io.lograft.table.column.TableValueType;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.apache.iceberg.types.Types;

/**
 * Decodes Protobuf payloads into Iceberg column values. An absent field is null if it tracks presence, and otherwise
 * has its default.
 */
final class ProtobufTableRowReader implements PayloadTableRowReader {
    private static final TableValueType UNSIGNED_LONG = new TableValueType.Scalar(Types.DecimalType.of(20, 0));
    private static final long MICROS_PER_SECOND = 1_000_000;

    private interface Conversion {
        Object of(Object value) throws IOException;
    }

    private record Part(TableValueType shape, Conversion conversion) {}

    private final ProtobufSchema schema;
    private final Supplier<IcebergStructLimiter> budgets;
    private final ProtobufFieldParameters parameters;
    private final TableRowCellLimiter cells = new TableRowCellLimiter();

    /** Each record says which message of the schema it is. */
    private final Map<Descriptor, Part> roots = new HashMap<>();

    ProtobufTableRowReader(ProtobufSchema schema, Supplier<IcebergStructLimiter> budgets) throws IOException {
        this.schema = schema;
        this.budgets = budgets;
        this.parameters = new ProtobufFieldParameters(schema);
    }

    @Override
    public DecodedTableRow read(SchemaEnvelope envelope) throws IOException {
        cells.beginRecord();
        Message message;
        String unknown = null;
        try {
            message = schema.messageOf(envelope);
        } catch (PayloadDecodeException misfit) {
            message = schema.messageWithUnknownFields(envelope);
            unknown = misfit.getMessage();
        }
        Descriptor type = message.getDescriptorForType();
        Part root = roots.computeIfAbsent(type, first -> message(type, budgets.get()));
        Object value = root.conversion().of(message);
        return new DecodedTableRow(
                root.shape(), unknown == null ? value : new FlawedValue(value, unknown), type.getFullName(), "");
    }

    private Part message(Descriptor type, IcebergStructLimiter budget) {
        String wellKnown = type.getFile().getPackage().equals("google.protobuf") ? type.getName() : "";
        return switch (wellKnown) {
            case "Timestamp" -> timestamp(type);
            case "Any", "Struct", "Value", "ListValue" -> json();
            case "DoubleValue",
                    "FloatValue",
                    "Int64Value",
                    "UInt64Value",
                    "Int32Value",
                    "UInt32Value",
                    "BoolValue",
                    "StringValue",
                    "BytesValue" -> field(type.findFieldByNumber(1), budget);
            default -> budget.compile(type, type.getFields().size(), () -> struct(type, budget), this::json);
        };
    }

    private static Part timestamp(Descriptor type) {
        FieldDescriptor seconds = type.findFieldByNumber(1);
        FieldDescriptor nanos = type.findFieldByNumber(2);
        return new Part(
                TableValueType.INSTANT,
                value -> ColumnConversions.orFlawed(
                        (Message) value,
                        time -> IcebergTimestamps.instant((Long) time.getField(seconds), MICROS_PER_SECOND)
                                .plusNanos((Integer) time.getField(nanos))));
    }

    private Part json() {
        return new Part(TableValueType.JSON, value -> {
            try {
                return schema.render((Message) value, JSON_CHARS_MAX).json();
            } catch (PayloadDecodeException unprintable) {
                return FlawedValue.lost(unprintable.getMessage());
            }
        });
    }

    private Part struct(Descriptor type, IcebergStructLimiter budget) {
        List<TableValueType.Field> fields = new ArrayList<>();
        List<Part> parts = new ArrayList<>();
        for (FieldDescriptor field : type.getFields()) {
            parts.add(budget.field(field.getName(), () -> field(field, budget)));
            // The number identifies no column: a new field with a known number cannot be told from a renamed one.
            fields.add(TableValueType.Field.of(field.getName(), parts.getLast().shape()));
        }
        return new Part(new TableValueType.Struct(fields, false, ""), message -> {
            cells.take(parts.size());
            Object[] values = new Object[parts.size()];
            for (int index = 0; index < values.length; index++) {
                values[index] = parts.get(index).conversion().of(message);
            }
            return values;
        });
    }

    /** Its conversion takes the message that has the field. */
    private Part field(FieldDescriptor field, IcebergStructLimiter budget) {
        if (field.isMapField()) {
            return map(field, budget);
        }
        Part one = field.isRepeated() ? budget.element(() -> declared(field, budget)) : declared(field, budget);
        if (field.isRepeated()) {
            return new Part(new TableValueType.ListOf(one.shape()), message -> {
                List<Object> elements = new ArrayList<>();
                for (Object element : (List<?>) ((Message) message).getField(field)) {
                    cells.take(1);
                    elements.add(one.conversion().of(element));
                }
                return elements;
            });
        }
        boolean hasPresence = field.hasPresence();
        return new Part(one.shape(), value -> {
            Message message = (Message) value;
            // A value of another type is among the unknown fields, and the default would be wrong.
            boolean isAbsent =
                    (hasPresence || message.getUnknownFields().hasField(field.getNumber())) && !message.hasField(field);
            return isAbsent ? null : one.conversion().of(message.getField(field));
        });
    }

    private Part declared(FieldDescriptor field, IcebergStructLimiter budget) {
        Part plain = single(field, budget);
        return new Part(ProtobufDeclaredTypes.of(field, parameters.of(field), plain.shape()), plain.conversion());
    }

    private Part map(FieldDescriptor field, IcebergStructLimiter budget) {
        FieldDescriptor keyField = field.getMessageType().findFieldByNumber(1);
        FieldDescriptor valueField = field.getMessageType().findFieldByNumber(2);
        Part key = single(keyField, budget);
        Part value = budget.element(() -> declared(valueField, budget));
        return new Part(new TableValueType.MapOf((TableValueType.Scalar) key.shape(), value.shape()), message -> {
            Map<Object, Object> entries = new LinkedHashMap<>();
            for (Object element : (List<?>) ((Message) message).getField(field)) {
                Message entry = (Message) element;
                cells.take(1);
                entries.put(
                        key.conversion().of(entry.getField(keyField)),
                        value.conversion().of(entry.getField(valueField)));
            }
            return entries;
        });
    }

    private Part single(FieldDescriptor field, IcebergStructLimiter budget) {
        return switch (field.getType()) {
            case BOOL -> new Part(TableValueType.BOOLEAN, value -> value);
            case INT32, SINT32, SFIXED32 -> new Part(TableValueType.INT, value -> value);
            case INT64, SINT64, SFIXED64 -> new Part(TableValueType.LONG, value -> value);
            case UINT32, FIXED32 -> new Part(TableValueType.LONG, value -> Integer.toUnsignedLong((Integer) value));
            case UINT64, FIXED64 ->
                new Part(UNSIGNED_LONG, value -> new BigDecimal(Long.toUnsignedString((Long) value)));
            case FLOAT -> new Part(TableValueType.FLOAT, value -> value);
            case DOUBLE -> new Part(TableValueType.DOUBLE, value -> value);
            case STRING -> new Part(TableValueType.STRING, value -> value);
            case BYTES -> new Part(TableValueType.BINARY, value -> ByteBuffer.wrap(((ByteString) value).toByteArray()));
            case ENUM -> new Part(TableValueType.STRING, value -> symbol((EnumValueDescriptor) value));
            case MESSAGE, GROUP -> message(field.getMessageType(), budget);
        };
    }

    /** An open enum also takes numbers that have no name. */
    private static String symbol(EnumValueDescriptor value) {
        return value.getIndex() < 0 ? Integer.toString(value.getNumber()) : value.getName();
    }
}
