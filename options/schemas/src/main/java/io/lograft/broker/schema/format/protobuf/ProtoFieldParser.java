package io.lograft.broker.schema.format.protobuf;

import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto.Label;
import com.google.protobuf.DescriptorProtos.FileDescriptorProtoOrBuilder;
import com.google.protobuf.TextFormat;
import java.math.BigInteger;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.regex.Pattern;

/**
 * Parses the field declarations in a .proto schema, for the schema registry. In Protobuf, a {@code map} or
 * {@code group} field implicitly declares a nested message type. The parsing methods return the field, and pass any
 * such type to the caller's {@code types} callback.
 *
 * <p>The entry type of a map is added at the place where protoc puts it. Python's serializer counts those types in a
 * message's index, so their order is part of a schema's meaning.
 */
final class ProtoFieldParser {
    private static final Pattern SCALAR = Pattern.compile("double|float|bool|string|bytes|([us]?int|s?fixed)(32|64)");
    private static final Map<String, Label> LABELS = Map.of(
            "optional", Label.LABEL_OPTIONAL, "required", Label.LABEL_REQUIRED, "repeated", Label.LABEL_REPEATED);

    private final ProtoTokenizer in;
    private final ProtoOptionParser options;
    private final FileDescriptorProtoOrBuilder file;
    private final Function<String, DescriptorProto.Builder> groups;

    /** {@code groups} reads the body of the message with a name. */
    ProtoFieldParser(
            ProtoTokenizer in, FileDescriptorProtoOrBuilder file, Function<String, DescriptorProto.Builder> groups) {
        this.in = in;
        this.options = new ProtoOptionParser(in);
        this.file = file;
        this.groups = groups;
    }

    FieldDescriptorProto.Builder ofOneOf(Consumer<DescriptorProto> types) {
        in.requireIfStrict(
                !LABELS.containsKey(in.peek()) && !isAtMap(), "a field of a oneof has no label, and is no map");
        return LABELS.containsKey(in.peek()) ? labelled(types) : field(types);
    }

    FieldDescriptorProto.Builder labelled(Consumer<DescriptorProto> types) {
        if (!LABELS.containsKey(in.peek())) {
            in.requireIfStrict(
                    file.hasSyntax() || isAtMap(), "expected optional, required or repeated, as the syntax is proto2");
            return field(types);
        }
        Label label = LABELS.get(in.take());
        in.requireIfStrict(!isAtMap(), "a map has no label");
        in.requireIfStrict(
                !file.hasEdition() || label == Label.LABEL_REPEATED,
                "editions have features.field_presence instead of this label");
        FieldDescriptorProto.Builder field = field(types).setLabel(label);
        return (label == Label.LABEL_OPTIONAL && file.getSyntax().equals("proto3"))
                ? field.setProto3Optional(true)
                : field;
    }

    private boolean isAtMap() {
        return in.peek().equals("map") && in.peek(1).equals("<");
    }

    private FieldDescriptorProto.Builder field(Consumer<DescriptorProto> types) {
        if (isAtMap()) {
            return map(types);
        }
        FieldDescriptorProto.Builder field = declared(ofType(in.name()));
        if (!field.getTypeName().equals("group") || !in.peek().equals("{")) {
            in.expect(";");
            return field;
        }
        String name = field.getName();
        types.accept(groups.apply(name).build());
        return field.setType(FieldDescriptorProto.Type.TYPE_GROUP)
                .setTypeName(name)
                .setName(name.toLowerCase(Locale.ROOT));
    }

    private FieldDescriptorProto.Builder map(Consumer<DescriptorProto> types) {
        DescriptorProto.Builder entry = DescriptorProto.newBuilder();
        entry.getOptionsBuilder().setMapEntry(true);
        in.expect("map");
        in.expect("<");
        entry.addField(ofType(in.name()).setName("key").setNumber(1));
        in.expect(",");
        entry.addField(ofType(in.name()).setName("value").setNumber(2));
        in.expect(">");
        FieldDescriptorProto.Builder field =
                declared(FieldDescriptorProto.newBuilder().setLabel(Label.LABEL_REPEATED));
        in.expect(";");
        // The features of a map apply to its keys and values.
        for (FieldDescriptorProto.Builder part : entry.getFieldBuilderList()) {
            if (field.getOptions().hasFeatures()) {
                part.getOptionsBuilder().setFeatures(field.getOptions().getFeatures());
            }
            field.getOptions().getUninterpretedOptionList().stream()
                    .filter(option -> option.getName(0).getNamePart().equals("features"))
                    .forEach(option -> part.getOptionsBuilder().addUninterpretedOption(option));
        }
        types.accept(entry.setName(ProtoPrinter.camelCase("_" + field.getName()) + "Entry")
                .build());
        return field.setTypeName(entry.getName());
    }

    private static FieldDescriptorProto.Builder ofType(String type) {
        FieldDescriptorProto.Builder field = FieldDescriptorProto.newBuilder().setLabel(Label.LABEL_OPTIONAL);
        return SCALAR.matcher(type).matches()
                ? field.setType(FieldDescriptorProto.Type.valueOf("TYPE_" + type.toUpperCase(Locale.ROOT)))
                : field.setTypeName(type);
    }

    /** Reads the name, the number and the options. */
    private FieldDescriptorProto.Builder declared(FieldDescriptorProto.Builder field) {
        field.setName(in.word());
        in.expect("=");
        field.setNumber(in.integer());
        options.bracketed(() -> {
            if (in.tryTake("default")) {
                in.expect("=");
                field.setDefaultValue(defaultOf(field));
            } else if (in.tryTake("json_name")) {
                in.expect("=");
                in.requireIfStrict(in.isAtString(), "a json_name needs quotes");
                field.setJsonName(in.isAtString() ? in.string() : in.name());
            } else {
                options.assignment(field.getOptionsBuilder());
            }
        });
        return field;
    }

    private String defaultOf(FieldDescriptorProto.Builder field) {
        if (in.isAtString()) {
            return field.getType() == FieldDescriptorProto.Type.TYPE_BYTES
                    ? TextFormat.escapeBytes(in.bytes())
                    : in.string();
        }
        String sign = (in.tryTake("-") && !in.peek().equals("nan")) ? "-" : "";
        String value = in.take() + in.restOfWord();
        // A double may be written in these two ways too, but the library reads them only for whole numbers.
        if (value.matches("0[xX]\\p{XDigit}{1,16}")) {
            return sign + new BigInteger(value.substring(2), 16);
        }
        return sign + (value.matches("0[0-7]{1,22}") ? new BigInteger(value, 8) : value);
    }
}
