package io.lograft.broker.schema.format.avro;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.lograft.broker.schema.format.CanonicalJson;
import io.lograft.broker.schema.format.PayloadDecodeException;
import io.lograft.broker.text.JsonTrees;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.math.BigDecimal;
import java.time.DateTimeException;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.avro.AvroRuntimeException;
import org.apache.avro.Schema;
import org.apache.avro.generic.GenericData;
import org.apache.avro.generic.GenericDatumWriter;
import org.apache.avro.io.Encoder;
import org.apache.avro.io.EncoderFactory;

/**
 * Encodes JSON, in the form that {@link AvroJsonConverter} writes, as binary Avro. A union takes the first branch that
 * matches its value, but prefers one that does not round a number.
 */
final class JsonToAvroEncoder {
    /** Unions within unions are tried again for each branch of the outer one. */
    private static final int STEPS_FREE = 100_000;

    /** A default is written for each object that lacks its field, so a short array could otherwise fill the heap. */
    private static final int DEFAULT_BYTES_FREE = 1 << 20;

    /** What a branch of a union does to a number, from best to worst. */
    private enum Rounding {
        NONE,
        TO_DOUBLE,
        TO_FLOAT
    }

    private long stepsLeft;
    private long defaultBytesLeft;

    private JsonToAvroEncoder(int jsonChars) {
        stepsLeft = STEPS_FREE + 100L * jsonChars;
        defaultBytesLeft = DEFAULT_BYTES_FREE + 10L * jsonChars;
    }

    static byte[] encode(Schema root, String json) throws IOException {
        JsonNode value = CanonicalJson.parseRecord(json);
        JsonToAvroEncoder writer = new JsonToAvroEncoder(json.length());
        byte[] encoded = writer.encoded(root, value);
        // Confluent's serializers write a value that is only bytes without its length.
        return root.getType() == Schema.Type.BYTES ? AvroJsonConverter.bytesOf(root, value) : encoded;
    }

    private byte[] encoded(Schema schema, JsonNode value) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        write(schema, value, EncoderFactory.get().directBinaryEncoder(bytes, null));
        return bytes.toByteArray();
    }

    private void write(Schema schema, JsonNode value, Encoder out) throws IOException {
        if (--stepsLeft < 0) {
            throw new PayloadDecodeException("its unions leave too many choices");
        }
        if (schema.isUnion()) {
            union(schema, value, out);
        } else if (schema.getType() == Schema.Type.RECORD && value instanceof ObjectNode fields) {
            record(schema, fields, out);
        } else if (schema.getType() == Schema.Type.MAP && value instanceof ObjectNode entries) {
            out.setItemCount(entries.size());
            for (Map.Entry<String, JsonNode> entry : entries.properties()) {
                out.writeString(entry.getKey());
                write(schema.getValueType(), entry.getValue(), out);
            }
            out.writeMapEnd();
        } else if (schema.getType() == Schema.Type.ARRAY && value instanceof ArrayNode elements) {
            out.setItemCount(elements.size());
            for (JsonNode element : elements) {
                write(schema.getElementType(), element, out);
            }
            out.writeArrayEnd();
        } else if (JsonTrees.isScalar(value)) {
            scalar(schema, value, out);
        } else if (schema.getType() != Schema.Type.NULL || !value.isNull()) {
            throw misfit(schema);
        }
    }

    private void union(Schema schema, JsonNode value, Encoder out) throws IOException {
        PayloadDecodeException last = misfit(schema);
        for (int index : branchOrder(schema.getTypes(), value)) {
            Schema branch = schema.getTypes().get(index);
            try {
                byte[] encoded = encoded(branch, value);
                out.writeIndex(index);
                out.writeFixed(encoded);
                return;
            } catch (PayloadDecodeException misfit) {
                last = branch.getType() == Schema.Type.NULL ? last : misfit;
            }
        }
        throw last;
    }

    private static List<Integer> branchOrder(List<Schema> branches, JsonNode value) {
        Stream<Integer> indexes = IntStream.range(0, branches.size()).boxed();
        if (value.isNumber()) {
            indexes = indexes.sorted(Comparator.comparing(index -> rounding(branches.get(index), value)));
        }
        return indexes.toList();
    }

    private static Rounding rounding(Schema branch, JsonNode number) {
        return switch (branch.getType()) {
            case FLOAT -> isKeptAs(number, number.floatValue()) ? Rounding.NONE : Rounding.TO_FLOAT;
            case DOUBLE -> isKeptAs(number, number.doubleValue()) ? Rounding.NONE : Rounding.TO_DOUBLE;
            default -> Rounding.NONE;
        };
    }

    /** An integer must be stored exactly. For a fraction such as 0.1, it is enough that the stored value is printed so. */
    private static boolean isKeptAs(JsonNode number, Number stored) {
        try {
            BigDecimal written = number.decimalValue();
            BigDecimal kept =
                    written.scale() == 0 ? new BigDecimal(stored.doubleValue()) : new BigDecimal(stored.toString());
            return written.compareTo(kept) == 0;
        } catch (NumberFormatException outOfRange) {
            return false;
        }
    }

    private void record(Schema schema, ObjectNode fields, Encoder out) throws IOException {
        for (Map.Entry<String, JsonNode> given : fields.properties()) {
            String name = given.getKey();
            if (schema.getField(name) == null) {
                throw new PayloadDecodeException(schema.getFullName() + " has no field '" + name + "'");
            }
        }
        for (Schema.Field field : schema.getFields()) {
            try {
                if (fields.has(field.name())) {
                    write(field.schema(), fields.get(field.name()), out);
                } else {
                    writeDefault(field, out);
                }
            } catch (PayloadDecodeException misfit) {
                throw misfit.within(field.name());
            }
        }
    }

    private void writeDefault(Schema.Field field, Encoder out) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try {
            new GenericDatumWriter<>(field.schema())
                    .write(
                            GenericData.get().getDefaultValue(field),
                            EncoderFactory.get().directBinaryEncoder(bytes, null));
        } catch (AvroRuntimeException none) {
            throw new PayloadDecodeException("a value is missing, and has no valid default");
        }
        defaultBytesLeft -= bytes.size();
        if (defaultBytesLeft < 0) {
            // This is no misfit, after which a union would try its next branch.
            throw new IOException("the defaults of its missing fields are too large");
        }
        out.writeFixed(bytes.toByteArray());
    }

    private static void scalar(Schema schema, JsonNode value, Encoder out) throws IOException {
        try {
            switch (schema.getType()) {
                case INT -> out.writeInt(Math.toIntExact(AvroJsonConverter.integerOf(schema, value)));
                case LONG -> out.writeLong(AvroJsonConverter.integerOf(schema, value));
                case FLOAT -> {
                    float real = (float) AvroJsonConverter.realOf(value);
                    require(Float.isFinite(real) || !value.isNumber(), schema);
                    out.writeFloat(real);
                }
                case DOUBLE -> {
                    double real = AvroJsonConverter.realOf(value);
                    require(Double.isFinite(real) || !value.isNumber(), schema);
                    out.writeDouble(real);
                }
                case BYTES -> out.writeBytes(AvroJsonConverter.bytesOf(schema, value));
                case FIXED -> {
                    byte[] bytes = AvroJsonConverter.bytesOf(schema, value);
                    require(bytes.length == schema.getFixedSize(), schema);
                    out.writeFixed(bytes);
                }
                case BOOLEAN -> {
                    require(value.isBoolean(), schema);
                    out.writeBoolean(value.booleanValue());
                }
                case STRING -> {
                    require(value.isTextual(), schema);
                    out.writeString(value.asText());
                }
                case ENUM -> {
                    require(schema.hasEnumSymbol(value.asText()), schema);
                    out.writeEnum(schema.getEnumOrdinal(value.asText()));
                }
                default -> throw misfit(schema);
            }
        } catch (IllegalArgumentException | ArithmeticException | DateTimeException misfit) {
            throw misfit(schema);
        }
    }

    private static void require(boolean fits, Schema schema) throws PayloadDecodeException {
        if (!fits) {
            throw misfit(schema);
        }
    }

    private static PayloadDecodeException misfit(Schema schema) {
        return new PayloadDecodeException(
                "a value is no " + Objects.requireNonNullElse(schema.getProp("logicalType"), schema.getName()));
    }
}
