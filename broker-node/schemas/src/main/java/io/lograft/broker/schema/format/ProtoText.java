package io.lograft.broker.schema.format;

import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.EnumDescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.squareup.wire.Syntax;
import com.squareup.wire.schema.Field;
import com.squareup.wire.schema.Location;
import com.squareup.wire.schema.internal.parser.EnumElement;
import com.squareup.wire.schema.internal.parser.FieldElement;
import com.squareup.wire.schema.internal.parser.MessageElement;
import com.squareup.wire.schema.internal.parser.OneOfElement;
import com.squareup.wire.schema.internal.parser.ProtoFileElement;
import com.squareup.wire.schema.internal.parser.ProtoParser;
import com.squareup.wire.schema.internal.parser.TypeElement;
import java.util.Locale;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Turns .proto text into a descriptor, for registries that serve no descriptors. Wire parses the text. The descriptor has
 * what decoding needs, and leaves the names of types for Protobuf's library to resolve.
 */
final class ProtoText {
    private static final Pattern MAP = Pattern.compile("map<\\s*(\\w+)\\s*,\\s*([\\w.]+)\\s*>");
    private static final Set<String> SCALARS = Set.of(
            "double",
            "float",
            "int32",
            "int64",
            "uint32",
            "uint64",
            "sint32",
            "sint64",
            "fixed32",
            "fixed64",
            "sfixed32",
            "sfixed64",
            "bool",
            "string",
            "bytes");

    private ProtoText() {}

    static FileDescriptorProto parse(String text) {
        ProtoFileElement parsed = ProtoParser.Companion.parse(Location.get("schema"), text);
        FileDescriptorProto.Builder file = FileDescriptorProto.newBuilder()
                .setSyntax(parsed.getSyntax() == Syntax.PROTO_3 ? "proto3" : "proto2")
                .addAllDependency(parsed.getImports());
        if (parsed.getPackageName() != null) {
            file.setPackage(parsed.getPackageName());
        }
        for (String name : parsed.getPublicImports()) {
            file.addPublicDependency(file.getDependencyCount()).addDependency(name);
        }
        parsed.getTypes().forEach(type -> add(type, file::addMessageType, file::addEnumType));
        return file.build();
    }

    private static void add(TypeElement type, Consumer<DescriptorProto> messages, Consumer<EnumDescriptorProto> enums) {
        if (type instanceof MessageElement message) {
            messages.accept(message(message));
        } else if (type instanceof EnumElement symbols) {
            EnumDescriptorProto.Builder built = EnumDescriptorProto.newBuilder().setName(symbols.getName());
            symbols.getConstants()
                    .forEach(constant ->
                            built.addValueBuilder().setName(constant.getName()).setNumber(constant.getTag()));
            enums.accept(built.build());
        }
    }

    /** The entry types of maps come last, because a serializer that registers text does not count them. */
    private static DescriptorProto message(MessageElement element) {
        DescriptorProto.Builder message = DescriptorProto.newBuilder().setName(element.getName());
        element.getNestedTypes().forEach(type -> add(type, message::addNestedType, message::addEnumType));
        if (element.getOptions().stream().anyMatch(option -> option.getName().equals("map_entry"))) {
            message.getOptionsBuilder().setMapEntry(true);
        }
        for (FieldElement field : element.getFields()) {
            Matcher map = MAP.matcher(field.getType());
            if (map.matches()) {
                addMap(message, field, map.group(1), map.group(2));
            } else if (field.getLabel() == Field.Label.OPTIONAL) {
                // A oneof of its own lets the field be absent, as proto3's optional does.
                message.addField(field(field).setOneofIndex(message.getOneofDeclCount()));
                message.addOneofDeclBuilder().setName("_" + field.getName());
            } else {
                message.addField(field(field));
            }
        }
        for (OneOfElement oneOf : element.getOneOfs()) {
            oneOf.getFields()
                    .forEach(field -> message.addField(field(field).setOneofIndex(message.getOneofDeclCount())));
            message.addOneofDeclBuilder().setName(oneOf.getName());
        }
        return message.build();
    }

    private static void addMap(DescriptorProto.Builder message, FieldElement field, String key, String value) {
        String entry = field.getName() + "_Entry";
        message.addNestedTypeBuilder()
                .setName(entry)
                .addField(field("key", 1, key))
                .addField(field("value", 2, value))
                .getOptionsBuilder()
                .setMapEntry(true);
        message.addField(
                field(field.getName(), field.getTag(), entry).setLabel(FieldDescriptorProto.Label.LABEL_REPEATED));
    }

    private static FieldDescriptorProto.Builder field(FieldElement element) {
        FieldDescriptorProto.Builder field = field(element.getName(), element.getTag(), element.getType());
        return element.getLabel() == Field.Label.REPEATED
                ? field.setLabel(FieldDescriptorProto.Label.LABEL_REPEATED)
                : field;
    }

    private static FieldDescriptorProto.Builder field(String name, int number, String type) {
        FieldDescriptorProto.Builder field = FieldDescriptorProto.newBuilder()
                .setName(name)
                .setNumber(number)
                .setLabel(FieldDescriptorProto.Label.LABEL_OPTIONAL);
        return SCALARS.contains(type)
                ? field.setType(FieldDescriptorProto.Type.valueOf("TYPE_" + type.toUpperCase(Locale.ROOT)))
                : field.setTypeName(type);
    }
}
