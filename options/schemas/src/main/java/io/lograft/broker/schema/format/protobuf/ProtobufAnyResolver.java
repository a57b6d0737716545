package io.lograft.broker.schema.format.protobuf;

import com.google.protobuf.ByteString;
import com.google.protobuf.BytesValue;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.DescriptorValidationException;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat.TypeRegistry;
import io.lograft.broker.schema.format.PayloadDecodeException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Resolves the types of a Protobuf record's {@code Any} fields, so that it can be printed as JSON even if the schema
 * does not import them.
 *
 * <p>Google's well-known types are built in. Any other type gets a placeholder of the same name with one bytes field,
 * so the JSON shows the type name and Base64.
 */
final class ProtobufAnyResolver {
    private static final String ANY = "google.protobuf.Any";
    private static final int DEPTH_MAX = 100;
    private static final int STAND_INS_MAX = 100;
    private static final TypeRegistry GOOGLES = TypeRegistry.newBuilder()
            .add(ProtoBuiltIns.COMPILED.stream()
                    .flatMap(file -> file.getMessageTypes().stream())
                    .toList())
            .build();

    private final FileDescriptor file;
    private final TypeRegistry imported;
    private final Map<String, Descriptor> added = new HashMap<>();

    /** {@code imported} has the types of the file and of its imports. */
    ProtobufAnyResolver(FileDescriptor file, TypeRegistry imported) {
        this.file = file;
        this.imported = imported;
    }

    Message printable(Message message) throws IOException {
        return imported.find(ANY) == null ? message : printable(message, 0);
    }

    /** The types that the result of {@link #printable} needs. */
    TypeRegistry types() {
        return added.isEmpty()
                ? imported
                : TypeRegistry.newBuilder()
                        .add(file.getMessageTypes())
                        .add(added.values())
                        .build();
    }

    private Message printable(Message message, int depth) throws IOException {
        if (depth > DEPTH_MAX) {
            throw new PayloadDecodeException("it is nested more than " + DEPTH_MAX + " levels deep");
        }
        if (message.getDescriptorForType().getFullName().equals(ANY)) {
            return repacked(message, depth);
        }
        Message.Builder changed = message.toBuilder();
        for (Map.Entry<FieldDescriptor, Object> field : message.getAllFields().entrySet()) {
            if (field.getValue() instanceof Message inner) {
                changed.setField(field.getKey(), printable(inner, depth + 1));
            } else if (field.getKey().getJavaType() == FieldDescriptor.JavaType.MESSAGE) {
                List<Message> elements = new ArrayList<>();
                for (Object element : (List<?>) field.getValue()) {
                    elements.add(printable((Message) element, depth + 1));
                }
                changed.setField(field.getKey(), elements);
            }
        }
        return changed.buildPartial();
    }

    private Message repacked(Message any, int depth) throws IOException {
        FieldDescriptor urlField = any.getDescriptorForType().findFieldByName("type_url");
        FieldDescriptor valueField = any.getDescriptorForType().findFieldByName("value");
        if (urlField == null || valueField == null || any.getField(urlField).equals("")) {
            return any;
        }
        String url = (String) any.getField(urlField);
        ByteString bytes = (ByteString) any.getField(valueField);
        String name = url.substring(url.lastIndexOf('/') + 1);
        Descriptor type = imported.find(name);
        if (type == null && GOOGLES.find(name) != null) {
            type = added.computeIfAbsent(name, GOOGLES::find);
        }
        Message content;
        if (type == null) {
            addStandIn(name);
            content = BytesValue.of(bytes);
        } else {
            ProtobufPayloadValidator.check(
                    type, bytes.asReadOnlyByteBuffer(), ProtobufPayloadValidator.Purpose.DECODING);
            content = printable(new ProtobufRecordPayload(type, bytes.asReadOnlyByteBuffer()).parsed(), depth + 1);
        }
        // The printer demands a slash, which some serializers leave out.
        return any.toBuilder()
                .setField(urlField, url.contains("/") ? url : "/" + url)
                .setField(valueField, content.toByteString())
                .buildPartial();
    }

    private void addStandIn(String name) throws PayloadDecodeException {
        if (added.containsKey(name)) {
            return;
        }
        if (added.size() >= STAND_INS_MAX) {
            throw new PayloadDecodeException(
                    "it has more than " + STAND_INS_MAX + " types that the schema does not import");
        }
        int dot = name.lastIndexOf('.');
        FileDescriptorProto standIn = FileDescriptorProto.newBuilder()
                .setName("stand-in for " + name)
                .setSyntax("proto3")
                .setPackage(name.substring(0, Math.max(0, dot)))
                .addMessageType(BytesValue.getDescriptor().toProto().toBuilder().setName(name.substring(dot + 1)))
                .build();
        try {
            added.put(
                    name,
                    FileDescriptor.buildFrom(standIn, new FileDescriptor[0])
                            .getMessageTypes()
                            .getFirst());
        } catch (DescriptorValidationException invalid) {
            throw new PayloadDecodeException("an Any field has a malformed type name");
        }
    }
}
