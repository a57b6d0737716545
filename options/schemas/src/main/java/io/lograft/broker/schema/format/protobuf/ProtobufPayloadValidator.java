package io.lograft.broker.schema.format.protobuf;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.WireFormat;
import io.lograft.broker.schema.format.PayloadDecodeException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.BitSet;

/**
 * Checks that bytes are a valid Protobuf message of a given type, without building the message. An error names its
 * field.
 */
final class ProtobufPayloadValidator {
    private static final int DEPTH_MAX = 100;

    /** Why the payload is checked, which determines how strictly. */
    enum Purpose {
        /** Required fields must be there. Extensions pass. */
        VALIDATION,
        /** Only tells which of the schema's messages a record is. */
        NAMING,

        /** Extensions are rejected, because JSON would silently omit them. */
        DECODING,

        /** Whatever Protobuf's parser keeps as an unknown field passes. */
        PARTIAL_DECODING
    }

    private final CodedInputStream in;
    private final Purpose purpose;

    private ProtobufPayloadValidator(ByteBuffer bytes, Purpose purpose) {
        this.in = CodedInputStream.newInstance(bytes.slice());
        this.purpose = purpose;
    }

    static void check(Descriptor type, ByteBuffer bytes, Purpose purpose) throws IOException {
        ProtobufPayloadValidator reader = new ProtobufPayloadValidator(bytes, purpose);
        try {
            reader.message(type, 0, 0);
        } catch (InvalidProtocolBufferException malformed) {
            throw reader.cutOff();
        }
    }

    /** Reads up to {@code endTag}, which is 0 unless the message is a group. */
    private void message(Descriptor type, int endTag, int depth) throws IOException {
        if (depth > DEPTH_MAX) {
            throw new PayloadDecodeException("it is nested more than " + DEPTH_MAX + " levels deep");
        }
        BitSet seen = new BitSet();
        for (int tag = in.readTag(); tag != endTag; tag = in.readTag()) {
            if (tag == 0) {
                throw cutOff();
            }
            int number = WireFormat.getTagFieldNumber(tag);
            FieldDescriptor field = type.findFieldByNumber(number);
            if (field != null && !field.isExtension()) {
                seen.set(field.getIndex());
                field(field, tag, depth);
            } else if (!maySkip(type, number) || !in.skipField(tag)) {
                throw new PayloadDecodeException("its field " + number + " is missing from " + type.getFullName());
            }
        }
        if (purpose == Purpose.VALIDATION) {
            for (FieldDescriptor field : type.getFields()) {
                if (field.isRequired() && !seen.get(field.getIndex())) {
                    throw new PayloadDecodeException("a required value is missing").within(field.getName());
                }
            }
        }
    }

    private boolean maySkip(Descriptor type, int number) {
        return purpose == Purpose.PARTIAL_DECODING || (purpose != Purpose.DECODING && type.isExtensionNumber(number));
    }

    private void field(FieldDescriptor field, int tag, int depth) throws IOException {
        int wireType = WireFormat.getTagWireType(tag);
        try {
            if (wireType == field.getLiteType().getWireType()) {
                value(field, tag, depth);
            } else if (wireType == WireFormat.WIRETYPE_LENGTH_DELIMITED && field.isPackable()) {
                int outer = enter();
                while (!in.isAtEnd()) {
                    value(field, tag, depth);
                }
                leave(outer);
            } else if (purpose != Purpose.PARTIAL_DECODING || !in.skipField(tag)) {
                throw new PayloadDecodeException("it has another type than " + ProtoPrinter.typeName(field, ""));
            }
        } catch (InvalidProtocolBufferException malformed) {
            throw cutOff().within(field.getName());
        } catch (PayloadDecodeException misfit) {
            throw misfit.within(field.getName());
        }
    }

    private void value(FieldDescriptor field, int tag, int depth) throws IOException {
        switch (field.getType()) {
            case MESSAGE -> {
                int outer = enter();
                message(field.getMessageType(), 0, depth + 1);
                leave(outer);
            }
            case GROUP -> message(field.getMessageType(), (tag & ~7) | WireFormat.WIRETYPE_END_GROUP, depth + 1);
            case STRING -> {
                if (!in.readBytes().isValidUtf8() && field.needsUtf8Check()) {
                    throw new PayloadDecodeException("a string is not UTF-8 text");
                }
            }
            case ENUM -> {
                int number = in.readEnum();
                if (purpose != Purpose.PARTIAL_DECODING
                        && field.getEnumType().isClosed()
                        && field.getEnumType().findValueByNumber(number) == null) {
                    throw new PayloadDecodeException(field.getEnumType().getFullName() + " has no value " + number);
                }
            }
            case BYTES -> in.skipRawBytes(in.readRawVarint32());
            case FIXED32, SFIXED32, FLOAT -> in.skipRawBytes(Integer.BYTES);
            case FIXED64, SFIXED64, DOUBLE -> in.skipRawBytes(Long.BYTES);
            default -> in.readRawVarint64();
        }
    }

    private int enter() throws IOException {
        return in.pushLimit(in.readRawVarint32());
    }

    private void leave(int outerLimit) throws PayloadDecodeException {
        if (in.getBytesUntilLimit() != 0) {
            throw cutOff();
        }
        in.popLimit(outerLimit);
    }

    private PayloadDecodeException cutOff() {
        return new PayloadDecodeException("it is cut off or malformed near byte " + in.getTotalBytesRead());
    }
}
