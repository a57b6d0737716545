package io.lograft.cli.migration.files;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Base64;

/**
 * Reads the fields of Kafka's messages, as Kafka's protocol guide defines them: numbers big-endian, strings with their
 * size before them. Throws BufferUnderflowException if the input ends too early.
 */
final class KafkaFieldReader {
    private static final int UUID_BYTES = 16;

    private final ByteBuffer bytes;

    KafkaFieldReader(ByteBuffer bytes) {
        this.bytes = bytes.duplicate();
    }

    byte int8() {
        return bytes.get();
    }

    short int16() {
        return bytes.getShort();
    }

    int int32() {
        return bytes.getInt();
    }

    long int64() {
        return bytes.getLong();
    }

    int unsignedVarint() {
        int value = 0;
        for (int shift = 0; shift < Integer.SIZE; shift += 7) {
            byte next = bytes.get();
            value |= (next & 0x7f) << shift;
            if (next >= 0) {
                return value;
            }
        }
        throw new IllegalArgumentException("a number of more than five bytes");
    }

    /** A string of the older versions; null for none. */
    String string() {
        return text(bytes.getShort());
    }

    /** A string of the flexible versions; null for none. */
    String compactString() {
        return text(unsignedVarint() - 1);
    }

    private String text(int size) {
        if (size < 0) {
            return null;
        }
        if (size > bytes.remaining()) {
            throw new IllegalArgumentException("a string of " + size + " bytes where " + bytes.remaining() + " follow");
        }
        byte[] text = new byte[size];
        bytes.get(text);
        return new String(text, StandardCharsets.UTF_8);
    }

    /** Reads a UUID, in the Base64 form that Kafka prints and writes to {@code partition.metadata}. */
    String uuid() {
        byte[] id = new byte[UUID_BYTES];
        bytes.get(id);
        return Base64.getUrlEncoder().withoutPadding().encodeToString(id);
    }
}
