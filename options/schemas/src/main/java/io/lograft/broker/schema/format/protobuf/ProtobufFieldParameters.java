package io.lograft.broker.schema.format.protobuf;

import com.google.protobuf.ByteString;
import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.UnknownFieldSet;
import java.io.IOException;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The parameters in the option {@code confluent.field_meta} of a Protobuf schema's fields, such as a decimal's scale. It
 * does not cover the schema's imports.
 */
public final class ProtobufFieldParameters {
    private static final int FIELD_META = 1088;
    private static final int PARAMS = 2;

    private final Map<String, Map<String, String>> byField = new HashMap<>();

    public ProtobufFieldParameters(ProtobufSchema schema) throws IOException {
        FileDescriptorProto file =
                FileDescriptorProto.parseFrom(Base64.getMimeDecoder().decode(schema.textIn("serialized")));
        add(file.getPackage().isEmpty() ? "" : file.getPackage() + ".", file.getMessageTypeList());
    }

    private void add(String scope, List<DescriptorProto> messages) throws IOException {
        for (DescriptorProto message : messages) {
            String prefix = scope + message.getName() + ".";
            for (FieldDescriptorProto field : message.getFieldList()) {
                for (ByteString meta : parts(field.getOptions().getUnknownFields(), FIELD_META)) {
                    for (ByteString entry : parts(UnknownFieldSet.parseFrom(meta), PARAMS)) {
                        UnknownFieldSet pair = UnknownFieldSet.parseFrom(entry);
                        byField.computeIfAbsent(prefix + field.getName(), first -> new HashMap<>())
                                .put(text(pair, 1), text(pair, 2));
                    }
                }
            }
            add(prefix, message.getNestedTypeList());
        }
    }

    private static List<ByteString> parts(UnknownFieldSet message, int number) {
        return message.getField(number).getLengthDelimitedList();
    }

    private static String text(UnknownFieldSet message, int number) {
        return ByteString.copyFrom(parts(message, number)).toStringUtf8();
    }

    public Map<String, String> of(FieldDescriptor field) {
        return byField.getOrDefault(field.getFullName(), Map.of());
    }
}
