package io.lograft.broker.transport;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.WireFormat;
import java.io.IOException;
import java.io.InputStream;

/**
 * Rejects a protobuf request with too many fields, before it is decoded. A two-byte field can become a fifty-byte
 * object, so a request's size does not limit its memory. Strings and bytes are skipped, not copied. Each instance is
 * used once, by one thread.
 */
final class ProtobufFieldCountLimiter {
    /** Enough for ten fields in each of the 100,000 items that a list may have. */
    static final int FIELDS_MAX = 1_000_000;

    /** Protobuf keeps an unknown field in several lists. */
    private static final int UNKNOWN_WEIGHT = 8;

    private static final int PACKED_BYTES_PER_FIELD = 4;
    private static final int DEPTH_MAX = 100;
    private static final int BUFFER_BYTES = 512;

    private final CodedInputStream input;
    private long count;

    private ProtobufFieldCountLimiter(InputStream request) {
        input = CodedInputStream.newInstance(request, BUFFER_BYTES);
    }

    /** Reads the request; throws IOException if it is malformed or has too many fields. */
    static void check(InputStream request, Descriptor type) throws IOException {
        new ProtobufFieldCountLimiter(request).countMessage(type, 0);
    }

    private void countMessage(Descriptor type, int depth) throws IOException {
        if (depth > DEPTH_MAX) {
            throw new InvalidProtocolBufferException("it is nested more than " + DEPTH_MAX + " deep");
        }
        for (int tag = input.readTag(); tag != 0; tag = input.readTag()) {
            FieldDescriptor field = type.findFieldByNumber(WireFormat.getTagFieldNumber(tag));
            int wireType = WireFormat.getTagWireType(tag);
            if (wireType == WireFormat.WIRETYPE_START_GROUP || wireType == WireFormat.WIRETYPE_END_GROUP) {
                throw new InvalidProtocolBufferException("it has a group, which proto3 does not know");
            }
            add(field == null ? UNKNOWN_WEIGHT : 1);
            if (field == null || wireType != WireFormat.WIRETYPE_LENGTH_DELIMITED) {
                input.skipField(tag);
            } else if (field.getJavaType() == FieldDescriptor.JavaType.MESSAGE) {
                int outer = input.pushLimit(input.readRawVarint32());
                countMessage(field.getMessageType(), depth + 1);
                input.popLimit(outer);
            } else {
                int bytes = input.readRawVarint32();
                add(field.isPackable() ? bytes / PACKED_BYTES_PER_FIELD : 0);
                input.skipRawBytes(bytes);
            }
        }
    }

    private void add(int fields) throws InvalidProtocolBufferException {
        count += fields;
        if (count > FIELDS_MAX) {
            throw new InvalidProtocolBufferException("it has more than " + FIELDS_MAX + " fields");
        }
    }
}
