package io.lograft.broker.schema.format;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Set;

/** Turns Protobuf messages into their standard JSON, with the field names of the schema and with default values. */
final class ProtobufPayloads implements PayloadSchema {
    private final FileDescriptor file;
    private final JsonFormat.TypeRegistry types;

    ProtobufPayloads(FileDescriptor file) {
        this.file = file;
        this.types =
                JsonFormat.TypeRegistry.newBuilder().add(file.getMessageTypes()).build();
    }

    @Override
    public SchemaFormat format() {
        return SchemaFormat.PROTOBUF;
    }

    @Override
    public Rendering render(SchemaEnvelope envelope, int jsonCharsMax) throws IOException {
        Message message = message(envelope);
        LimitedText text = new LimitedText(jsonCharsMax);
        try {
            PackedMessages packed = new PackedMessages(file, types);
            Message printable = packed.printable(message);
            JsonFormat.printer()
                    .usingTypeRegistry(packed.types())
                    .preservingProtoFieldNames()
                    .alwaysPrintFieldsWithNoPresence()
                    .omittingInsignificantWhitespace()
                    .appendTo(printable, text);
        } catch (IllegalArgumentException | IllegalStateException | ClassCastException unprintable) {
            // A timestamp is out of range, or the schema has its own idea of one of Google's types.
            throw new DecodeException(DecodeException.detail(unprintable));
        }
        return new Rendering(message.getDescriptorForType().getFullName(), text.toString());
    }

    private Message message(SchemaEnvelope envelope) throws IOException {
        if (envelope.afterIdInHeader() != null) {
            return parse(type(stream(envelope.afterIdInHeader())), stream(envelope.payload()));
        }
        try {
            CodedInputStream in = stream(envelope.payload());
            return parse(type(in), in);
        } catch (IOException withPath) {
            try {
                // KafkaJS' serializer writes no path, and means the first message.
                return parse(at(file.getMessageTypes(), 0), stream(envelope.payload()));
            } catch (IOException withoutPath) {
                throw withPath;
            }
        }
    }

    /** Reads the path to a message type: a count and indexes. A count of zero stands for the first message. */
    private Descriptor type(CodedInputStream in) throws IOException {
        int count = in.isAtEnd() ? 0 : in.readSInt32();
        if (count < 0) {
            throw new DecodeException("the path to its message type is malformed");
        }
        Descriptor type = at(file.getMessageTypes(), count == 0 ? 0 : in.readSInt32());
        for (int level = 1; level < count; level++) {
            type = at(type.getNestedTypes(), in.readSInt32());
        }
        return type;
    }

    /** Some serializers do not count the entry types of maps. No record is such an entry, which gives them away. */
    private static Descriptor at(List<Descriptor> types, int index) throws DecodeException {
        if (index < 0 || index >= types.size()) {
            throw new DecodeException("the schema has no message type at index " + index);
        }
        return isMapEntry(types.get(index))
                ? at(types.stream().filter(type -> !isMapEntry(type)).toList(), index)
                : types.get(index);
    }

    private static boolean isMapEntry(Descriptor type) {
        return type.getOptions().getMapEntry();
    }

    static Message parse(Descriptor type, CodedInputStream in) throws IOException {
        Message message;
        try {
            message = DynamicMessage.newBuilder(type).mergeFrom(in).buildPartial();
            in.checkLastTagWas(0);
        } catch (InvalidProtocolBufferException malformed) {
            throw new DecodeException("a field of " + type.getFullName()
                    + " is cut off, malformed or nested too deeply, near byte " + in.getTotalBytesRead());
        }
        requireKnownFields(message);
        return message;
    }

    /** JSON would leave unknown fields out without a word. */
    private static void requireKnownFields(Object value) throws DecodeException {
        if (value instanceof Message message) {
            Set<Integer> unknown = message.getUnknownFields().asMap().keySet();
            if (!unknown.isEmpty()) {
                throw new DecodeException("its field " + unknown.iterator().next() + " is missing from "
                        + message.getDescriptorForType().getFullName() + ", or has another type there");
            }
            for (Object field : message.getAllFields().values()) {
                requireKnownFields(field);
            }
        } else if (value instanceof List<?> repeated) {
            for (Object element : repeated) {
                requireKnownFields(element);
            }
        }
    }

    private static CodedInputStream stream(ByteBuffer bytes) {
        return CodedInputStream.newInstance(bytes.slice());
    }
}
