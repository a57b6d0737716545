package io.lograft.broker.schema.format.protobuf;

import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.Edition;
import com.google.protobuf.DescriptorProtos.EnumDescriptorProto;
import com.google.protobuf.DescriptorProtos.EnumValueDescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.DescriptorProtos.MethodDescriptorProto;
import com.google.protobuf.DescriptorProtos.OneofDescriptorProto;
import com.google.protobuf.DescriptorProtos.ServiceDescriptorProto;
import com.google.protobuf.TextFormat;
import com.squareup.wire.Syntax;
import com.squareup.wire.schema.Field;
import com.squareup.wire.schema.Location;
import com.squareup.wire.schema.internal.parser.EnumConstantElement;
import com.squareup.wire.schema.internal.parser.EnumElement;
import com.squareup.wire.schema.internal.parser.ExtendElement;
import com.squareup.wire.schema.internal.parser.ExtensionsElement;
import com.squareup.wire.schema.internal.parser.FieldElement;
import com.squareup.wire.schema.internal.parser.GroupElement;
import com.squareup.wire.schema.internal.parser.MessageElement;
import com.squareup.wire.schema.internal.parser.OneOfElement;
import com.squareup.wire.schema.internal.parser.ProtoFileElement;
import com.squareup.wire.schema.internal.parser.ProtoParser;
import com.squareup.wire.schema.internal.parser.ReservedElement;
import com.squareup.wire.schema.internal.parser.RpcElement;
import com.squareup.wire.schema.internal.parser.ServiceElement;
import com.squareup.wire.schema.internal.parser.TypeElement;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import kotlin.ranges.IntRange;

/**
 * Turns .proto text into the descriptor that protoc would make. Wire parses the text. The names of types and custom
 * options stay as they are written, until {@link ProtoNormalForm} resolves them.
 */
final class ProtoText {
    static final int FIELD_NUMBER_MAX = (1 << 29) - 1;

    private static final Pattern MAP = Pattern.compile("map<\\s*(\\w+)\\s*,\\s*([\\w.]+)\\s*>");
    private static final Pattern EDITION = Pattern.compile("(?m)^[ \\t]*+edition\\s*+=\\s*+[\"'](\\d++)[\"']");
    private static final Pattern SCALAR = Pattern.compile("double|float|bool|string|bytes|([us]?int|s?fixed)(32|64)");

    private final boolean isProto3;

    private ProtoText(boolean isProto3) {
        this.isProto3 = isProto3;
    }

    static FileDescriptorProto parse(String text) {
        // Wire refuses editions, whose grammar is nearly that of proto3.
        Matcher edition = EDITION.matcher(text);
        ProtoFileElement parsed =
                ProtoParser.Companion.parse(Location.get("schema"), edition.replaceFirst("syntax = \"proto3\""));
        FileDescriptorProto.Builder file = FileDescriptorProto.newBuilder();
        if (edition.reset().find()) {
            file.setSyntax("editions").setEdition(Edition.valueOf("EDITION_" + edition.group(1)));
        } else if (parsed.getSyntax() == Syntax.PROTO_3) {
            file.setSyntax("proto3");
        }
        if (parsed.getPackageName() != null) {
            file.setPackage(parsed.getPackageName());
        }
        file.addAllDependency(parsed.getImports());
        parsed.getPublicImports()
                .forEach(name ->
                        file.addPublicDependency(file.getDependencyCount()).addDependency(name));
        parsed.getWeakImports()
                .forEach(name ->
                        file.addWeakDependency(file.getDependencyCount()).addDependency(name));
        ProtoOptionText.add(parsed.getOptions(), file::getOptionsBuilder);
        ProtoText reader = new ProtoText(file.getSyntax().equals("proto3"));
        parsed.getTypes().forEach(type -> reader.add(type, file::addMessageType, file::addEnumType));
        parsed.getServices().forEach(service -> file.addService(service(service)));
        return file.addAllExtension(reader.extensions(parsed.getExtendDeclarations()))
                .build();
    }

    private void add(TypeElement type, Consumer<DescriptorProto> messages, Consumer<EnumDescriptorProto> enums) {
        if (type instanceof MessageElement message) {
            messages.accept(message(message));
        } else if (type instanceof EnumElement symbols) {
            enums.accept(enumType(symbols));
        }
    }

    private DescriptorProto message(MessageElement element) {
        DescriptorProto.Builder message = DescriptorProto.newBuilder().setName(element.getName());
        ProtoOptionText.add(element.getOptions(), message::getOptionsBuilder);
        addMembers(element, message);
        for (FieldDescriptorProto.Builder field : message.getFieldBuilderList()) {
            if (field.getProto3Optional()) {
                field.setOneofIndex(message.getOneofDeclCount());
                message.addOneofDeclBuilder().setName("_" + field.getName());
            }
        }
        for (ReservedElement reserved : element.getReserveds()) {
            ranges(
                    reserved.getValues(),
                    message::addReservedName,
                    (first, last) ->
                            message.addReservedRangeBuilder().setStart(first).setEnd(last + 1));
        }
        for (ExtensionsElement range : element.getExtensions()) {
            ranges(
                    range.getValues(),
                    message::addReservedName,
                    (first, last) ->
                            message.addExtensionRangeBuilder().setStart(first).setEnd(last + 1));
        }
        return message.addAllExtension(extensions(element.getExtendDeclarations()))
                .build();
    }

    /** Keeps the order of the text. Records name a nested message by its index, which may count the entries of maps. */
    private void addMembers(MessageElement element, DescriptorProto.Builder message) {
        Map<Location, Runnable> members =
                new TreeMap<>(Comparator.comparingInt(Location::getLine).thenComparingInt(Location::getColumn));
        for (TypeElement type : element.getNestedTypes()) {
            members.put(type.getLocation(), () -> add(type, message::addNestedType, message::addEnumType));
        }
        element.getFields().forEach(field -> members.put(field.getLocation(), () -> addField(message, field)));
        element.getGroups().forEach(group -> members.put(group.getLocation(), () -> addGroup(message, group)));
        for (OneOfElement oneOf : element.getOneOfs()) {
            int index = message.getOneofDeclCount();
            OneofDescriptorProto.Builder declared =
                    message.addOneofDeclBuilder().setName(oneOf.getName());
            ProtoOptionText.add(oneOf.getOptions(), declared::getOptionsBuilder);
            for (FieldElement field : oneOf.getFields()) {
                members.put(field.getLocation(), () -> addField(message, field).setOneofIndex(index));
            }
            for (GroupElement group : oneOf.getGroups()) {
                members.put(group.getLocation(), () -> addGroup(message, group).setOneofIndex(index));
            }
        }
        members.values().forEach(Runnable::run);
    }

    private FieldDescriptorProto.Builder addField(DescriptorProto.Builder message, FieldElement element) {
        FieldDescriptorProto.Builder field = message.addFieldBuilder().mergeFrom(field(element));
        Matcher map = MAP.matcher(element.getType());
        if (map.matches()) {
            String entry = entryName(element.getName());
            message.addNestedTypeBuilder()
                    .setName(entry)
                    .addField(field("key", 1, map.group(1), null))
                    .addField(field("value", 2, map.group(2), null))
                    .getOptionsBuilder()
                    .setMapEntry(true);
            field.setTypeName(entry).setLabel(FieldDescriptorProto.Label.LABEL_REPEATED);
        }
        return field;
    }

    /** The field {@code item_counts} has the entry type {@code ItemCountsEntry}. */
    private static String entryName(String field) {
        return Stream.of(field.split("_", -1))
                .filter(word -> !word.isEmpty())
                .map(word -> Character.toUpperCase(word.charAt(0)) + word.substring(1))
                .collect(Collectors.joining("", "", "Entry"));
    }

    private FieldDescriptorProto.Builder addGroup(DescriptorProto.Builder message, GroupElement group) {
        DescriptorProto.Builder type = message.addNestedTypeBuilder().setName(group.getName());
        group.getFields().forEach(field -> addField(type, field));
        String name = group.getName().toLowerCase(Locale.ROOT);
        return message.addFieldBuilder()
                .mergeFrom(field(name, group.getTag(), group.getName(), group.getLabel())
                        .build())
                .setType(FieldDescriptorProto.Type.TYPE_GROUP);
    }

    private FieldDescriptorProto field(FieldElement element) {
        FieldDescriptorProto.Builder field =
                field(element.getName(), element.getTag(), element.getType(), element.getLabel());
        if (isProto3 && element.getLabel() == Field.Label.OPTIONAL) {
            field.setProto3Optional(true);
        }
        if (element.getJsonName() != null) {
            field.setJsonName(element.getJsonName());
        }
        String initial = element.getDefaultValue();
        if (initial != null) {
            field.setDefaultValue(
                    element.getType().equals("bytes")
                            ? TextFormat.escapeBytes(initial.getBytes(StandardCharsets.ISO_8859_1))
                            : initial);
        }
        ProtoOptionText.add(element.getOptions(), field::getOptionsBuilder);
        return field.build();
    }

    /** The label may be null. */
    private static FieldDescriptorProto.Builder field(String name, int number, String type, Field.Label label) {
        FieldDescriptorProto.Builder field = FieldDescriptorProto.newBuilder()
                .setName(name)
                .setNumber(number)
                .setLabel(
                        switch (label) {
                            case REPEATED -> FieldDescriptorProto.Label.LABEL_REPEATED;
                            case REQUIRED -> FieldDescriptorProto.Label.LABEL_REQUIRED;
                            case null, default -> FieldDescriptorProto.Label.LABEL_OPTIONAL;
                        });
        return SCALAR.matcher(type).matches()
                ? field.setType(FieldDescriptorProto.Type.valueOf("TYPE_" + type.toUpperCase(Locale.ROOT)))
                : field.setTypeName(type);
    }

    private List<FieldDescriptorProto> extensions(List<ExtendElement> declarations) {
        return declarations.stream()
                .flatMap(extend -> extend.getFields().stream()
                        .map(field -> field(field).toBuilder()
                                .setExtendee(extend.getName())
                                .build()))
                .toList();
    }

    private static EnumDescriptorProto enumType(EnumElement element) {
        EnumDescriptorProto.Builder type = EnumDescriptorProto.newBuilder().setName(element.getName());
        ProtoOptionText.add(element.getOptions(), type::getOptionsBuilder);
        for (EnumConstantElement constant : element.getConstants()) {
            EnumValueDescriptorProto.Builder value =
                    type.addValueBuilder().setName(constant.getName()).setNumber(constant.getTag());
            ProtoOptionText.add(constant.getOptions(), value::getOptionsBuilder);
        }
        for (ReservedElement reserved : element.getReserveds()) {
            // Wire reads "max" as the highest number of a field, also in an enum.
            ranges(
                    reserved.getValues(),
                    type::addReservedName,
                    (first, last) -> type.addReservedRangeBuilder()
                            .setStart(first)
                            .setEnd(last == FIELD_NUMBER_MAX ? Integer.MAX_VALUE : last));
        }
        return type.build();
    }

    private static void ranges(List<Object> values, Consumer<String> names, BiConsumer<Integer, Integer> firstAndLast) {
        for (Object value : values) {
            switch (value) {
                case Integer number -> firstAndLast.accept(number, number);
                case IntRange range -> firstAndLast.accept(range.getFirst(), range.getLast());
                default -> names.accept(value.toString());
            }
        }
    }

    private static ServiceDescriptorProto service(ServiceElement element) {
        ServiceDescriptorProto.Builder service =
                ServiceDescriptorProto.newBuilder().setName(element.getName());
        ProtoOptionText.add(element.getOptions(), service::getOptionsBuilder);
        for (RpcElement rpc : element.getRpcs()) {
            MethodDescriptorProto.Builder method = service.addMethodBuilder()
                    .setName(rpc.getName())
                    .setInputType(rpc.getRequestType())
                    .setOutputType(rpc.getResponseType())
                    .setClientStreaming(rpc.getRequestStreaming())
                    .setServerStreaming(rpc.getResponseStreaming());
            ProtoOptionText.add(rpc.getOptions(), method::getOptionsBuilder);
        }
        return service.build();
    }
}
