package io.lograft.broker.schema.format.avro;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import io.lograft.broker.schema.format.PayloadDecodeException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.apache.avro.Schema;

/**
 * Reads one payload in Avro's binary encoding.
 *
 * <p>Avro's own reader builds the whole object first, and trusts the element counts in the payload. This reader instead
 * passes each value to a visitor as soon as it is read.
 */
final class AvroBinaryReader {
    private static final int DEPTH_MAX = 200;
    private static final int INT_BYTES_MAX = 5;
    private static final int LONG_BYTES_MAX = 10;

    /** Nulls take no bytes, so a few bytes can stand for billions of them. */
    private static final int VALUES_PER_BYTE = 64;

    private static final int VALUES_FREE = 1_000;

    private final CodedInputStream in;
    private final int size;
    private final AvroValueVisitor out;
    private long valuesLeft;

    private AvroBinaryReader(ByteBuffer payload, AvroValueVisitor out) {
        this.in = CodedInputStream.newInstance(payload.slice());
        this.size = payload.remaining();
        this.out = out;
        this.valuesLeft = VALUES_FREE + (long) size * VALUES_PER_BYTE;
    }

    /** Throws unless the payload fits the schema to its last byte. */
    static void read(Schema root, ByteBuffer payload, AvroValueVisitor out) throws IOException {
        AvroBinaryReader reader = new AvroBinaryReader(payload, out);
        if (root.getType() == Schema.Type.BYTES) {
            // Confluent's serializers write a value that is only bytes without its length.
            out.bytes(root, reader.in.readRawBytes(reader.size));
        } else {
            reader.field("", root, 0);
        }
        int left = reader.size - reader.in.getTotalBytesRead();
        if (left > 0) {
            throw new PayloadDecodeException(left + " bytes are left after the last field");
        }
    }

    private void field(String name, Schema schema, int depth) throws IOException {
        try {
            value(schema, depth);
        } catch (InvalidProtocolBufferException cut) {
            throw new PayloadDecodeException("it is cut off or malformed near byte " + in.getTotalBytesRead())
                    .within(name);
        } catch (PayloadDecodeException misfit) {
            throw misfit.within(name);
        }
    }

    private void value(Schema schema, int depth) throws IOException {
        if (depth > DEPTH_MAX) {
            throw new PayloadDecodeException("it is nested more than " + DEPTH_MAX + " levels deep");
        }
        if (--valuesLeft < 0) {
            throw new PayloadDecodeException("it counts far more values than its " + size + " bytes can hold");
        }
        switch (schema.getType()) {
            case RECORD -> {
                out.beginObject();
                for (Schema.Field field : schema.getFields()) {
                    out.name(field.name());
                    field(field.name(), field.schema(), depth + 1);
                }
                out.endObject();
            }
            case ARRAY -> {
                out.beginArray();
                for (long left = blockCount(); left > 0; left = left > 1 ? left - 1 : blockCount()) {
                    value(schema.getElementType(), depth + 1);
                }
                out.endArray();
            }
            case MAP -> {
                out.beginObject();
                for (long left = blockCount(); left > 0; left = left > 1 ? left - 1 : blockCount()) {
                    out.name(text());
                    value(schema.getValueType(), depth + 1);
                }
                out.endObject();
            }
            case UNION -> value(chosen(schema.getTypes(), "union"), depth);
            case ENUM -> out.text(chosen(schema.getEnumSymbols(), "enum"));
            case FIXED -> out.bytes(schema, in.readRawBytes(schema.getFixedSize()));
            case BYTES -> out.bytes(schema, readSizedBytes());
            case STRING -> out.text(text());
            case INT ->
                out.integer(schema, within(Integer.MIN_VALUE, Integer.MAX_VALUE, readVarint(INT_BYTES_MAX), "an int"));
            case LONG -> out.integer(schema, readVarint(LONG_BYTES_MAX));
            case FLOAT -> out.real(in.readFloat());
            case DOUBLE -> out.real(in.readDouble());
            case BOOLEAN -> out.bool(within(0, 1, in.readRawByte(), "a boolean") == 1);
            case NULL -> out.nullValue();
        }
    }

    /** Protobuf's stream would also take a number that is longer than Avro's readers allow. */
    private long readVarint(int bytesMax) throws IOException {
        long raw = 0;
        for (int index = 0; index < bytesMax; index++) {
            byte next = in.readRawByte();
            raw |= (next & 0x7FL) << (7 * index);
            if (next >= 0) {
                return CodedInputStream.decodeZigZag64(raw);
            }
        }
        throw new InvalidProtocolBufferException("a number does not end");
    }

    /** A negative count is followed by the block's size in bytes. */
    private long blockCount() throws IOException {
        long count = readVarint(LONG_BYTES_MAX);
        if (count < 0) {
            readVarint(LONG_BYTES_MAX);
        }
        return count == Long.MIN_VALUE ? Long.MAX_VALUE : Math.abs(count);
    }

    /** The stream checks the length against the bytes that it has, before it allocates. */
    private byte[] readSizedBytes() throws IOException {
        return in.readRawBytes(Math.clamp(readVarint(LONG_BYTES_MAX), -1, Integer.MAX_VALUE));
    }

    private String text() throws IOException {
        byte[] bytes = readSizedBytes();
        String text = new String(bytes, StandardCharsets.UTF_8);
        // Malformed bytes become the replacement character, which valid text seldom has.
        if (text.indexOf(0xFFFD) >= 0 && !ByteString.copyFrom(bytes).isValidUtf8()) {
            throw new PayloadDecodeException("a string is not UTF-8 text");
        }
        return text;
    }

    private static long within(long min, long max, long value, String type) throws PayloadDecodeException {
        if (value < min || value > max) {
            throw new PayloadDecodeException("it has " + value + " for " + type);
        }
        return value;
    }

    private <T> T chosen(List<T> choices, String kind) throws IOException {
        long index = readVarint(INT_BYTES_MAX);
        if (index < 0 || index >= choices.size()) {
            throw new PayloadDecodeException("it has index " + index + " for a " + choices.size() + "-way " + kind);
        }
        return choices.get((int) index);
    }
}
