package io.lograft.broker.schema.format.protobuf;

import com.google.protobuf.ByteString;
import com.google.protobuf.DescriptorProtos.UninterpretedOption;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.ExtensionRegistry;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/** The custom options that a file and its imports define. Text has them by name, and a descriptor as unknown fields. */
final class ProtoOptions {
    private static final TextFormat.Printer PRINTER =
            TextFormat.printer().escapingNonAscii(false).emittingSingleLine(true);

    private final ExtensionRegistry registry = ExtensionRegistry.newInstance();

    /** By the type of options that each extends, and by each name that may stand for it. */
    private final Map<List<String>, FieldDescriptor> byName = new HashMap<>();

    ProtoOptions(FileDescriptor file) {
        addAll(file, new HashSet<>());
    }

    private void addAll(FileDescriptor file, Set<FileDescriptor> seen) {
        if (seen.add(file)) {
            file.getExtensions().forEach(this::add);
            ProtoFiles.messages(file).forEach(type -> type.getExtensions().forEach(this::add));
            file.getDependencies().forEach(imported -> addAll(imported, seen));
        }
    }

    private void add(FieldDescriptor extension) {
        if (extension.getJavaType() == FieldDescriptor.JavaType.MESSAGE) {
            registry.add(extension, DynamicMessage.getDefaultInstance(extension.getMessageType()));
        } else {
            registry.add(extension);
        }
        String extended = extension.getContainingType().getFullName();
        String name = "." + extension.getFullName();
        byName.put(List.of(extended, name), extension);
        for (int dot = 0; dot >= 0; dot = name.indexOf('.', dot + 1)) {
            byName.putIfAbsent(List.of(extended, name.substring(dot + 1)), extension);
        }
    }

    /**
     * Encodes the options of this part of a descriptor, and of all parts within it, in one way.
     *
     * @param unknown gets the options that no import defines, which a descriptor cannot have
     */
    Message interpreted(Message part, Consumer<String> unknown) throws InvalidProtocolBufferException {
        Message.Builder result = part.toBuilder();
        for (Map.Entry<FieldDescriptor, Object> field : part.getAllFields().entrySet()) {
            if (field.getValue() instanceof Message options
                    && field.getKey().getName().equals("options")) {
                ByteString encoded = encoded(options, unknown);
                result.clearField(field.getKey());
                if (!encoded.isEmpty()) {
                    result.setField(field.getKey(), options.getParserForType().parsePartialFrom(encoded));
                }
            } else if (field.getValue() instanceof List<?> elements) {
                for (int index = 0; index < elements.size(); index++) {
                    if (elements.get(index) instanceof Message inner) {
                        result.setRepeatedField(field.getKey(), index, interpreted(inner, unknown));
                    }
                }
            }
        }
        return result.buildPartial();
    }

    private ByteString encoded(Message options, Consumer<String> unknown) throws InvalidProtocolBufferException {
        Descriptor type = options.getDescriptorForType();
        FieldDescriptor waiting = type.findFieldByName(ProtoOptionText.UNINTERPRETED);
        Message.Builder result = withCustom(options).clearField(waiting);
        for (Object element : (List<?>) options.getField(waiting)) {
            UninterpretedOption option = (UninterpretedOption) element;
            String name = option.getNameCount() == 0 ? "" : option.getName(0).getNamePart();
            FieldDescriptor extension = byName.get(List.of(type.getFullName(), name));
            if (extension == null || !isSet(extension, option.getAggregateValue(), result)) {
                unknown.accept(name + "=" + option.getAggregateValue());
            }
        }
        return result.buildPartial().toByteString();
    }

    private boolean isSet(FieldDescriptor extension, String value, Message.Builder options) {
        try {
            Message.Builder alone = DynamicMessage.newBuilder(options.getDescriptorForType());
            TextFormat.merge("[" + extension.getFullName() + "]: " + value, registry, alone);
            options.mergeFrom(alone.buildPartial());
            return true;
        } catch (TextFormat.ParseException misfit) {
            return false;
        }
    }

    /** Each as {@code name = value}. */
    List<String> printed(Message options) throws IOException {
        List<String> printed = new ArrayList<>();
        for (Map.Entry<FieldDescriptor, Object> option :
                withCustom(options).getAllFields().entrySet()) {
            FieldDescriptor field = option.getKey();
            String name = field.isExtension() ? "(" + field.getFullName() + ")" : field.getName();
            for (Object value : option.getValue() instanceof List<?> all ? all : List.of(option.getValue())) {
                StringBuilder text = new StringBuilder();
                PRINTER.printFieldValue(field, value, text);
                printed.add(name + " = " + (value instanceof Message ? "{ " + text + "}" : text));
            }
        }
        return printed;
    }

    private Message.Builder withCustom(Message options) throws InvalidProtocolBufferException {
        return DynamicMessage.newBuilder(options.getDescriptorForType()).mergeFrom(options.toByteString(), registry);
    }
}
