package io.lograft.broker.schema.format.protobuf;

import com.google.protobuf.ByteString;
import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.DescriptorProtos.MethodDescriptorProto;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.Descriptors.OneofDescriptor;
import com.google.protobuf.Descriptors.ServiceDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Prints a descriptor as .proto text that compiles to the same descriptor. */
final class ProtoPrinter {
    private final FileDescriptorProto source;
    private final ProtoOptions options;
    private final StringBuilder out = new StringBuilder();
    private int depth;

    private ProtoPrinter(FileDescriptor file) {
        this.source = file.toProto();
        this.options = new ProtoOptions(file);
    }

    static String print(FileDescriptor file) throws IOException {
        ProtoPrinter printer = new ProtoPrinter(file);
        printer.header();
        for (Descriptor type : file.getMessageTypes()) {
            printer.out.append('\n');
            printer.message("message " + type.getName(), type);
        }
        for (EnumDescriptor type : file.getEnumTypes()) {
            printer.out.append('\n');
            printer.enumType(type);
        }
        printer.extensions(file.getExtensions());
        for (ServiceDescriptor service : file.getServices()) {
            printer.out.append('\n');
            printer.service(service);
        }
        return printer.out.toString();
    }

    private void header() throws IOException {
        line(
                source.hasEdition()
                        ? "edition = " + quoted(source.getEdition().name().replace("EDITION_", "")) + ";"
                        : "syntax = " + quoted(isProto2() ? "proto2" : "proto3") + ";");
        if (!source.getPackage().isEmpty()) {
            line("package " + source.getPackage() + ";");
        }
        for (int index = 0; index < source.getDependencyCount(); index++) {
            line(importOf(source, index));
        }
        optionLines(source.getOptions());
    }

    static String importOf(FileDescriptorProto file, int index) {
        String kind = file.getPublicDependencyList().contains(index)
                ? "public "
                : file.getWeakDependencyList().contains(index) ? "weak " : "";
        return "import " + kind + quoted(file.getDependency(index)) + ";";
    }

    private void message(String title, Descriptor type) throws IOException {
        open(title);
        optionLines(type.toProto().getOptions());
        // Maps and groups declare nested types too. The others are printed between them, so that all keep their index.
        Set<Descriptor> implied = type.getFields().stream()
                .flatMap(field -> impliedType(field).stream())
                .collect(Collectors.toSet());
        Deque<Descriptor> nested = new ArrayDeque<>(type.getNestedTypes());
        nested.removeAll(implied);
        for (FieldDescriptor field : type.getFields()) {
            OneofDescriptor oneOf = field.getRealContainingOneof();
            if (oneOf == null) {
                nestedBefore(impliedType(field).map(Descriptor::getIndex).orElse(0), nested);
                field(field);
            } else if (oneOf.getField(0).equals(field)) {
                oneOf(oneOf);
            }
        }
        nestedBefore(Integer.MAX_VALUE, nested);
        for (EnumDescriptor symbols : type.getEnumTypes()) {
            enumType(symbols);
        }
        DescriptorProto proto = type.toProto();
        proto.getExtensionRangeList().forEach(range -> range("extensions", range.getStart(), range.getEnd() - 1));
        proto.getReservedRangeList().forEach(range -> range("reserved", range.getStart(), range.getEnd() - 1));
        proto.getReservedNameList().forEach(this::reservedName);
        extensions(type.getExtensions());
        close();
    }

    private Optional<Descriptor> impliedType(FieldDescriptor field) {
        return field.isMapField() || isGroup(field) ? Optional.of(field.getMessageType()) : Optional.empty();
    }

    private void nestedBefore(int index, Deque<Descriptor> nested) throws IOException {
        while (!nested.isEmpty() && nested.getFirst().getIndex() < index) {
            Descriptor type = nested.removeFirst();
            message("message " + type.getName(), type);
        }
    }

    private void oneOf(OneofDescriptor oneOf) throws IOException {
        open("oneof " + oneOf.getName());
        optionLines(oneOf.toProto().getOptions());
        for (FieldDescriptor field : oneOf.getFields()) {
            field(field);
        }
        close();
    }

    private void field(FieldDescriptor field) throws IOException {
        String label = hasLabel(field) ? label(field) + " " : "";
        if (isGroup(field)) {
            Descriptor group = field.getMessageType();
            message(label + "group " + group.getName() + " = " + field.getNumber(), group);
            return;
        }
        List<String> settings = new ArrayList<>();
        if (field.hasDefaultValue()) {
            String initial = field.toProto().getDefaultValue();
            settings.add("default = "
                    + switch (field.getType()) {
                        case STRING -> quoted(initial);
                        case BYTES -> hexadecimal((ByteString) field.getDefaultValue());
                        default -> initial;
                    });
        }
        if (!field.getJsonName().equals(defaultJsonName(field.getName()))) {
            settings.add("json_name = " + quoted(field.getJsonName()));
        }
        settings.addAll(options.printed(field.toProto().getOptions()));
        line(label + typeName(field, ".") + " " + field.getName() + " = " + field.getNumber() + bracketed(settings)
                + ";");
    }

    private boolean isGroup(FieldDescriptor field) {
        return isProto2()
                && field.getType() == FieldDescriptor.Type.GROUP
                && field.getContainingType().equals(field.getMessageType().getContainingType());
    }

    /** Whether the text of the field begins with optional, required or repeated. */
    static boolean hasLabel(FieldDescriptor field) {
        return !field.isMapField()
                && (field.isRepeated()
                        || field.toProto().getProto3Optional()
                        || (isProto2(field.getFile().toProto()) && field.getContainingOneof() == null));
    }

    static String label(FieldDescriptor field) {
        return field.isRepeated() ? "repeated" : field.isRequired() ? "required" : "optional";
    }

    /** {@code root} precedes full names. */
    static String typeName(FieldDescriptor field, String root) {
        if (field.isMapField()) {
            return field.getMessageType().getFields().stream()
                    .map(part -> part.isMapField() ? part.getName() : typeName(part, root))
                    .collect(Collectors.joining(", ", "map<", ">"));
        }
        return switch (field.getJavaType()) {
            case MESSAGE -> root + field.getMessageType().getFullName().replaceFirst("^\\.", "");
            case ENUM -> root + field.getEnumType().getFullName();
            default -> field.getType().name().toLowerCase(Locale.ROOT);
        };
    }

    /** A number as .proto text has it. */
    static String number(FieldDescriptor field, Number value) {
        return switch (field.getType()) {
            case UINT32, FIXED32 -> TextFormat.unsignedToString(value.intValue());
            case UINT64, FIXED64 -> TextFormat.unsignedToString(value.longValue());
            default -> value.toString().replace("Infinity", "inf").replace("NaN", "nan");
        };
    }

    private static String defaultJsonName(String name) {
        return Pattern.compile("_+(.?)")
                .matcher(name)
                .replaceAll(word -> Matcher.quoteReplacement(word.group(1).toUpperCase(Locale.ROOT)));
    }

    private void enumType(EnumDescriptor type) throws IOException {
        open("enum " + type.getName());
        optionLines(type.toProto().getOptions());
        for (EnumValueDescriptor value : type.getValues()) {
            line(value.getName() + " = " + value.getNumber()
                    + bracketed(options.printed(value.toProto().getOptions())) + ";");
        }
        type.toProto().getReservedRangeList().forEach(range -> range("reserved", range.getStart(), range.getEnd()));
        type.toProto().getReservedNameList().forEach(this::reservedName);
        close();
    }

    private void range(String keyword, int first, int last) {
        String end = last >= ProtoText.FIELD_NUMBER_MAX ? "max" : Integer.toString(last);
        line(keyword + " " + first + (first == last ? "" : " to " + end) + ";");
    }

    private void reservedName(String name) {
        line("reserved " + (source.hasEdition() ? name : quoted(name)) + ";");
    }

    private void extensions(List<FieldDescriptor> extensions) throws IOException {
        for (FieldDescriptor field : extensions) {
            open("extend ." + field.getContainingType().getFullName());
            field(field);
            close();
        }
    }

    private void service(ServiceDescriptor service) throws IOException {
        open("service " + service.getName());
        optionLines(service.toProto().getOptions());
        for (MethodDescriptor method : service.getMethods()) {
            MethodDescriptorProto proto = method.toProto();
            open("rpc " + method.getName() + "(" + (proto.getClientStreaming() ? "stream " : "") + proto.getInputType()
                    + ") returns (" + (proto.getServerStreaming() ? "stream " : "") + proto.getOutputType() + ")");
            optionLines(proto.getOptions());
            close();
        }
        close();
    }

    private void optionLines(Message all) throws IOException {
        options.printed(all).forEach(option -> line("option " + option + ";"));
    }

    private static String bracketed(List<String> settings) {
        return settings.isEmpty() ? "" : " [" + String.join(", ", settings) + "]";
    }

    private static String quoted(String text) {
        return '"' + TextFormat.escapeDoubleQuotesAndBackslashes(text).replace("\n", "\\n") + '"';
    }

    /** Wire reads no octal escapes. */
    private static String hexadecimal(ByteString bytes) {
        return '"' + HexFormat.of().withPrefix("\\x").formatHex(bytes.toByteArray()) + '"';
    }

    private boolean isProto2() {
        return isProto2(source);
    }

    private static boolean isProto2(FileDescriptorProto file) {
        return !file.getSyntax().equals("proto3") && !file.hasEdition();
    }

    private void open(String title) {
        line(title + " {");
        depth++;
    }

    private void close() {
        depth--;
        line("}");
    }

    private void line(String text) {
        out.repeat("  ", depth).append(text).append('\n');
    }
}
