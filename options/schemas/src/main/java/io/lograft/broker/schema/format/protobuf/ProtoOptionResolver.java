package io.lograft.broker.schema.format.protobuf;

import com.google.protobuf.ByteString;
import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.UninterpretedOption;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.ExtensionRegistry;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import com.google.protobuf.TypeRegistry;
import io.lograft.broker.schema.format.SchemaTaskTimeoutException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Resolves, encodes and prints the custom options of a Protobuf schema and its imports, for the schema registry. A
 * conversion is needed because .proto text refers to these options by name, whereas a compiled descriptor holds them as
 * unknown fields.
 */
final class ProtoOptionResolver {
    private static final TextFormat.Printer PRINTER =
            TextFormat.printer().escapingNonAscii(false).emittingSingleLine(true);

    private static final Pattern STRING_OR_EXTENSION =
            Pattern.compile("\"(?:[^\"\\\\]++|\\\\.)*+\"|\\[ ([\\w.]++) ](?= [:{<])");

    private final ExtensionRegistry registry = ExtensionRegistry.newInstance();

    /** The full names of the extensions, by each of their suffixes. */
    private final Map<String, String> byEnding = new HashMap<>();

    private final TextFormat.Parser parser;

    ProtoOptionResolver(Set<FileDescriptor> files) {
        TypeRegistry.Builder types = TypeRegistry.newBuilder();
        for (FileDescriptor file : files) {
            types.add(file.getMessageTypes());
            file.getExtensions().forEach(this::add);
            ProtoFileLinker.messages(file).forEach(type -> type.getExtensions().forEach(this::add));
        }
        parser = TextFormat.Parser.newBuilder().setTypeRegistry(types.build()).build();
    }

    private void add(FieldDescriptor extension) {
        if (extension.getJavaType() == FieldDescriptor.JavaType.MESSAGE) {
            registry.add(extension, DynamicMessage.getDefaultInstance(extension.getMessageType()));
        } else {
            registry.add(extension);
        }

        String name = "." + extension.getFullName();
        byEnding.put(name, extension.getFullName());
        for (int dot = 0; dot >= 0; dot = name.indexOf('.', dot + 1)) {
            byEnding.putIfAbsent(name.substring(dot + 1), extension.getFullName());
        }
    }

    /**
     * Encodes the options of this part of a descriptor, and of all parts within it, in one way.
     *
     * @param scope the package and the messages around the part, each after a dot
     * @param unknown gets the options that no import defines, which a descriptor cannot have
     */
    Message interpreted(Message part, String scope, Consumer<String> unknown) throws InvalidProtocolBufferException {
        SchemaTaskTimeoutException.throwIfInterrupted();
        String within = part instanceof DescriptorProto message ? scope + "." + message.getName() : scope;
        Message.Builder result = part.toBuilder();
        for (Map.Entry<FieldDescriptor, Object> field : part.getAllFields().entrySet()) {
            if (field.getValue() instanceof Message options
                    && field.getKey().getName().equals("options")) {
                ByteString encoded = encoded(options, scope, unknown);
                result.clearField(field.getKey());
                if (!encoded.isEmpty()) {
                    result.setField(field.getKey(), options.getParserForType().parsePartialFrom(encoded));
                }
            } else if (field.getValue() instanceof List<?> elements) {
                for (int index = 0; index < elements.size(); index++) {
                    if (elements.get(index) instanceof Message inner) {
                        result.setRepeatedField(field.getKey(), index, interpreted(inner, within, unknown));
                    }
                }
            }
        }
        return result.buildPartial();
    }

    private ByteString encoded(Message options, String scope, Consumer<String> unknown)
            throws InvalidProtocolBufferException {
        Descriptor type = options.getDescriptorForType();
        FieldDescriptor waiting = type.findFieldByName(ProtoOptionParser.UNINTERPRETED);
        Message.Builder result = withCustom(options).clearField(waiting);
        for (Object element : (List<?>) options.getField(waiting)) {
            String option = ProtoOptionParser.asTextFormat((UninterpretedOption) element);
            if (!isSet(withFullNames(option, scope), result)) {
                unknown.accept(option);
            }
        }
        return withSortedMaps(withCustom(result.buildPartial()).buildPartial()).toByteString();
    }

    private String withFullNames(String option, String scope) {
        return STRING_OR_EXTENSION
                .matcher(option)
                .replaceAll(found -> found.group(1) == null ? "$0" : "[" + fullName(found.group(1), scope) + "]");
    }

    /** The innermost scope that has the name counts. Other registries also take a name that lacks its package. */
    private String fullName(String name, String scope) {
        for (int end = scope.length(); end >= 0; end = scope.lastIndexOf('.', end - 1)) {
            String found = byEnding.get(scope.substring(0, end) + "." + name);
            if (found != null) {
                return found;
            }
        }
        return byEnding.getOrDefault(name, name);
    }

    /** The order of a map's entries means nothing, and the library changes it when it prints them. */
    private static Message withSortedMaps(Message value) {
        Message.Builder sorted = value.toBuilder();
        value.getAllFields().forEach((field, member) -> {
            if (member instanceof Message inner) {
                sorted.setField(field, withSortedMaps(inner));
            } else if (field.getJavaType() == FieldDescriptor.JavaType.MESSAGE) {
                Stream<Message> all = ((List<?>) member).stream().map(element -> withSortedMaps((Message) element));
                sorted.setField(
                        field,
                        (field.isMapField() ? all.sorted(Comparator.comparing(PRINTER::printToString)) : all).toList());
            }
        });
        return sorted.buildPartial();
    }

    private boolean isSet(String option, Message.Builder options) {
        try {
            Message.Builder alone = DynamicMessage.newBuilder(options.getDescriptorForType());
            parser.merge(option, registry, alone);
            options.mergeFrom(alone.buildPartial());
            return true;
        } catch (TextFormat.ParseException misfit) {
            return false;
        }
    }

    /** Formats each option as {@code name = value}. */
    List<String> printed(Message options) throws IOException {
        List<String> printed = new ArrayList<>();
        for (Map.Entry<FieldDescriptor, Object> option :
                withCustom(options).buildPartial().getAllFields().entrySet()) {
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
