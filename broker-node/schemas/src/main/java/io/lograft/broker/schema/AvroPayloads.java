package io.lograft.broker.schema;

import com.google.gson.stream.JsonWriter;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import java.io.IOException;
import java.util.List;
import org.apache.avro.NameValidator;
import org.apache.avro.Schema;

/**
 * Turns Avro's binary encoding into plain JSON. A union shows as the value of its branch.
 *
 * <p>Avro's own reader builds the whole object first, and believes the counts in the payload. This one writes as it
 * reads, so the limit of the output ends it. Avro's numbers are encoded as Protobuf's are, so Protobuf's stream reads them.
 */
final class AvroPayloads implements PayloadSchema {
    private static final int DEPTH_MAX = 200;

    private final Schema root;

    private AvroPayloads(Schema root) {
        this.root = root;
    }

    /** Parses the last source, which may use the types of the others. It is as lenient as registries are. */
    static AvroPayloads parse(List<SchemaLoader.Source> sources) {
        Schema.Parser parser = new Schema.Parser(NameValidator.NO_VALIDATION).setValidateDefaults(false);
        Schema last = null;
        for (SchemaLoader.Source source : sources) {
            last = parser.parse(source.text());
        }
        return new AvroPayloads(last);
    }

    @Override
    public SchemaFormat format() {
        return SchemaFormat.AVRO;
    }

    @Override
    public Rendering render(SchemaEnvelope envelope, int jsonCharsMax) throws IOException {
        int size = envelope.payload().remaining();
        CodedInputStream in = CodedInputStream.newInstance(envelope.payload().slice());
        LimitedText text = new LimitedText(jsonCharsMax);
        JsonWriter out = new JsonWriter(text);
        try {
            if (root.getType() == Schema.Type.BYTES) {
                // Confluent's serializers write a value that is only bytes without its length.
                AvroValues.writeBytes(root, in.readRawBytes(size), out);
            } else {
                copy(root, in, out, 0);
            }
        } catch (InvalidProtocolBufferException cut) {
            throw new DecodeException("a field is cut off or malformed, near byte " + in.getTotalBytesRead());
        }
        PayloadSchema.requireEnd(size - in.getTotalBytesRead());
        return new Rendering(root.getType() == Schema.Type.RECORD ? root.getFullName() : "", text.toString());
    }

    private static void copy(Schema schema, CodedInputStream in, JsonWriter out, int depth) throws IOException {
        if (depth > DEPTH_MAX) {
            throw new DecodeException("it is nested more than " + DEPTH_MAX + " levels deep");
        }
        switch (schema.getType()) {
            case RECORD -> {
                out.beginObject();
                for (Schema.Field field : schema.getFields()) {
                    copy(field.schema(), in, out.name(field.name()), depth + 1);
                }
                out.endObject();
            }
            case ARRAY -> {
                out.beginArray();
                for (long left = blockCount(in); left > 0; left = left > 1 ? left - 1 : blockCount(in)) {
                    copy(schema.getElementType(), in, out, depth + 1);
                }
                out.endArray();
            }
            case MAP -> {
                out.beginObject();
                for (long left = blockCount(in); left > 0; left = left > 1 ? left - 1 : blockCount(in)) {
                    copy(schema.getValueType(), in, out.name(AvroValues.text(sized(in))), depth + 1);
                }
                out.endObject();
            }
            case UNION -> copy(chosen(schema.getTypes(), in, "union"), in, out, depth);
            case ENUM -> out.value(chosen(schema.getEnumSymbols(), in, "enum"));
            case FIXED -> AvroValues.writeBytes(schema, in.readRawBytes(schema.getFixedSize()), out);
            case BYTES -> AvroValues.writeBytes(schema, sized(in), out);
            case STRING -> out.value(AvroValues.text(sized(in)));
            case INT, LONG -> AvroValues.writeWhole(schema, in.readSInt64(), out);
            case FLOAT -> AvroValues.writeReal(in.readFloat(), out);
            case DOUBLE -> AvroValues.writeReal(in.readDouble(), out);
            case BOOLEAN -> out.value(in.readRawByte() != 0);
            case NULL -> out.nullValue();
        }
    }

    /** A negative count is followed by the block's size in bytes. */
    private static long blockCount(CodedInputStream in) throws IOException {
        long count = in.readSInt64();
        if (count < 0) {
            in.readSInt64();
        }
        return count == Long.MIN_VALUE ? Long.MAX_VALUE : Math.abs(count);
    }

    /** The stream checks the length against the bytes that it has, before it allocates. */
    private static byte[] sized(CodedInputStream in) throws IOException {
        return in.readRawBytes(Math.clamp(in.readSInt64(), -1, Integer.MAX_VALUE));
    }

    private static <T> T chosen(List<T> choices, CodedInputStream in, String kind) throws IOException {
        long index = in.readSInt64();
        if (index < 0 || index >= choices.size()) {
            throw new DecodeException("it has index " + index + " for a " + choices.size() + "-way " + kind);
        }
        return choices.get((int) index);
    }
}
