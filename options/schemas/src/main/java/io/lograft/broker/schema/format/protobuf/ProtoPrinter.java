package io.lograft.broker.schema.format.protobuf;

import com.google.protobuf.ByteString;
import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.DescriptorProtos.MethodDescriptorProto;
import com.google.protobuf.DescriptorProtos.SymbolVisibility;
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
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Prints a descriptor as .proto text that compiles to the same descriptor.
 *
 * <p>Protobuf's library has no such printer, and Wire's prints its own model of a schema and needs Kotlin's runtime.
 */
final class ProtoPrinter {
    private final FileDescriptorProto source;
    private final ProtoOptionResolver options;
    private final StringBuilder out = new StringBuilder();
    private int depth;

    private ProtoPrinter(FileDescriptor file, ProtoOptionResolver options) {
        this.source = file.toProto();
        this.options = options;
    }

    static String print(FileDescriptor file, ProtoOptionResolver options) throws IOException {
        ProtoPrinter printer = new ProtoPrinter(file, options);
        printer.header();
        Deque<Descriptor> types = printer.declared(file.getMessageTypes(), file.getExtensions().stream());
        printer.typesBefore(printer.firstImplied(file.getExtensions()), types);
        for (EnumDescriptor type : file.getEnumTypes()) {
            printer.out.append('\n');
            printer.enumType(type);
        }
        printer.extensions(file.getExtensions(), types);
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
        source.getOptionDependencyList().forEach(name -> line("import option " + quoted(name) + ";"));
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
        Deque<Descriptor> nested = declared(
                type.getNestedTypes(), Stream.concat(type.getFields().stream(), type.getExtensions().stream()));
        for (FieldDescriptor field : type.getFields()) {
            OneofDescriptor oneOf = field.getRealContainingOneof();
            if (oneOf == null) {
                typesBefore(impliedType(field).map(Descriptor::getIndex).orElse(0), nested);
                field(field);
            } else if (oneOf.getField(0).equals(field)) {
                int firstGroup = firstImplied(oneOf.getFields());
                typesBefore(firstGroup == Integer.MAX_VALUE ? 0 : firstGroup, nested);
                oneOf(oneOf);
            }
        }
        typesBefore(firstImplied(type.getExtensions()), nested);
        for (EnumDescriptor symbols : type.getEnumTypes()) {
            enumType(symbols);
        }
        DescriptorProto proto = type.toProto();
        int max =
                proto.getOptions().getMessageSetWireFormat() ? Integer.MAX_VALUE - 1 : ProtoFileParser.FIELD_NUMBER_MAX;
        for (DescriptorProto.ExtensionRange range : proto.getExtensionRangeList()) {
            line("extensions " + range(range.getStart(), range.getEnd() - 1, max)
                    + bracketed(options.printed(range.getOptions())) + ";");
        }
        proto.getReservedRangeList()
                .forEach(range -> line("reserved " + range(range.getStart(), range.getEnd() - 1, max) + ";"));
        proto.getReservedNameList().forEach(this::reservedName);
        extensions(type.getExtensions(), nested);
        close();
    }

    private Optional<Descriptor> impliedType(FieldDescriptor field) {
        return field.isMapField() || isGroup(field) ? Optional.of(field.getMessageType()) : Optional.empty();
    }

    /** Maps and groups declare types too. The others are printed between them, so that all keep their index. */
    private Deque<Descriptor> declared(List<Descriptor> types, Stream<FieldDescriptor> fields) {
        Deque<Descriptor> declared = new ArrayDeque<>(types);
        declared.removeAll(fields.flatMap(field -> impliedType(field).stream()).collect(Collectors.toSet()));
        return declared;
    }

    private int firstImplied(List<FieldDescriptor> fields) {
        return fields.stream()
                .flatMap(field -> impliedType(field).stream())
                .mapToInt(Descriptor::getIndex)
                .min()
                .orElse(Integer.MAX_VALUE);
    }

    private static String visibility(SymbolVisibility visibility) {
        return switch (visibility) {
            case VISIBILITY_EXPORT -> "export ";
            case VISIBILITY_LOCAL -> "local ";
            case VISIBILITY_UNSET -> "";
        };
    }

    private void typesBefore(int index, Deque<Descriptor> nested) throws IOException {
        while (!nested.isEmpty() && nested.getFirst().getIndex() < index) {
            Descriptor type = nested.removeFirst();
            out.append(depth == 0 ? "\n" : "");
            message(visibility(type.toProto().getVisibility()) + "message " + type.getName(), type);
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
        if (!field.getJsonName().equals(camelCase(field.getName()))) {
            settings.add("json_name = " + quoted(field.getJsonName()));
        }
        settings.addAll(options.printed(field.toProto().getOptions()));
        String numbered = " = " + field.getNumber() + bracketed(settings);
        if (isGroup(field)) {
            message(label + "group " + field.getMessageType().getName() + numbered, field.getMessageType());
        } else {
            line(label + typeName(field, ".") + " " + field.getName() + numbered + ";");
        }
    }

    private boolean isGroup(FieldDescriptor field) {
        return isProto2()
                && field.getType() == FieldDescriptor.Type.GROUP
                && field.getFile().equals(field.getMessageType().getFile())
                && Objects.equals(
                        field.isExtension() ? field.getExtensionScope() : field.getContainingType(),
                        field.getMessageType().getContainingType());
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

    /** The default JSON name of a field. */
    static String camelCase(String name) {
        return Pattern.compile("_+(.?)")
                .matcher(name)
                .replaceAll(word -> Matcher.quoteReplacement(word.group(1).toUpperCase(Locale.ROOT)));
    }

    private void enumType(EnumDescriptor type) throws IOException {
        open(visibility(type.toProto().getVisibility()) + "enum " + type.getName());
        optionLines(type.toProto().getOptions());
        for (EnumValueDescriptor value : type.getValues()) {
            line(value.getName() + " = " + value.getNumber()
                    + bracketed(options.printed(value.toProto().getOptions())) + ";");
        }
        type.toProto()
                .getReservedRangeList()
                .forEach(range -> line("reserved " + range(range.getStart(), range.getEnd(), Integer.MAX_VALUE) + ";"));
        type.toProto().getReservedNameList().forEach(this::reservedName);
        close();
    }

    private static String range(int first, int last, int max) {
        return first + (first == last ? "" : " to " + (last == max ? "max" : last));
    }

    private void reservedName(String name) {
        line("reserved " + (source.hasEdition() ? name : quoted(name)) + ";");
    }

    private void extensions(List<FieldDescriptor> extensions, Deque<Descriptor> types) throws IOException {
        for (FieldDescriptor field : extensions) {
            typesBefore(impliedType(field).map(Descriptor::getIndex).orElse(0), types);
            open("extend ." + field.getContainingType().getFullName());
            field(field);
            close();
        }
        typesBefore(Integer.MAX_VALUE, types);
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
        return '"'
                + TextFormat.escapeDoubleQuotesAndBackslashes(text)
                        .replace("\n", "\\n")
                        .replace("\0", "\\x00")
                + '"';
    }

    /** The parser of Confluent's clients for Java reads no octal escapes. */
    private static String hexadecimal(ByteString bytes) {
        return '"' + HexFormat.of().withPrefix("\\x").formatHex(bytes.toByteArray()) + '"';
    }

    private boolean isProto2() {
        return isProto2(source);
    }

    static boolean isProto2(FileDescriptorProto file) {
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
