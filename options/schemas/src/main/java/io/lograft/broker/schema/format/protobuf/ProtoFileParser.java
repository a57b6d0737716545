package io.lograft.broker.schema.format.protobuf;

import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.Edition;
import com.google.protobuf.DescriptorProtos.EnumDescriptorProto;
import com.google.protobuf.DescriptorProtos.EnumValueDescriptorProto;
import com.google.protobuf.DescriptorProtos.ExtensionRangeOptions;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.DescriptorProtos.MethodDescriptorProto;
import com.google.protobuf.DescriptorProtos.OneofDescriptorProto;
import com.google.protobuf.DescriptorProtos.ServiceDescriptorProto;
import com.google.protobuf.DescriptorProtos.SymbolVisibility;
import com.google.protobuf.Message;
import io.lograft.broker.schema.format.ParsedSchema;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Turns .proto text into the descriptor that protoc would make. Protobuf's library for Java has no parser. The names of
 * types and custom options stay as they are written, until {@link ProtoNormalForm} resolves them.
 */
final class ProtoFileParser {
    static final int FIELD_NUMBER_MAX = (1 << 29) - 1;

    private final FileDescriptorProto.Builder file = FileDescriptorProto.newBuilder();
    private final ProtoTokenizer in;
    private final ProtoOptionParser options;
    private final ProtoFieldParser fields;

    private ProtoFileParser(ProtoTokenizer in) {
        this.in = in;
        this.options = new ProtoOptionParser(in);
        this.fields = new ProtoFieldParser(in, file, this::message);
    }

    /** Throws an IllegalArgumentException that names the line of a mistake. */
    static FileDescriptorProto parse(String text, ParsedSchema.Origin origin) {
        ProtoFileParser parser = new ProtoFileParser(new ProtoTokenizer(withLineFeeds(text), origin));
        parser.syntax();
        while (!parser.in.peek().isEmpty()) {
            parser.statement();
        }
        return parser.file.build();
    }

    /** Only a line feed ends a comment, so a file whose lines end in carriage returns would be one comment. */
    static String withLineFeeds(String text) {
        return text.strip().contains("\n") ? text : text.replaceAll("\r(?!\n)", "\n");
    }

    private void syntax() {
        if (!in.peek().equals("syntax") && !in.peek().equals("edition")) {
            return;
        }
        String keyword = in.take();
        in.expect("=");
        String level = keyword + " " + in.string();
        switch (level) {
            case "syntax proto2" -> file.clearSyntax();
            case "syntax proto3" -> file.setSyntax("proto3");
            case "edition 2023" -> file.setSyntax("editions").setEdition(Edition.EDITION_2023);
            case "edition 2024" -> file.setSyntax("editions").setEdition(Edition.EDITION_2024);
            case "edition 2026" -> file.setSyntax("editions").setEdition(Edition.EDITION_2026);
            default -> throw in.syntaxError("the " + level + " is not supported");
        }
        in.expect(";");
    }

    private void statement() {
        if (in.tryTake("package")) {
            in.requireIfStrict(!file.hasPackage(), "a file has only one package");
            file.setPackage(in.name());
            in.expect(";");
        } else if (in.tryTake("import")) {
            importOne();
        } else if (in.tryTake("service")) {
            ServiceDescriptorProto.Builder service = file.addServiceBuilder().setName(in.word());
            body(service::getOptionsBuilder, () -> method(service.addMethodBuilder()));
        } else if (in.tryTake("extend")) {
            extend(file::addExtension, file::addMessageType);
        } else if (!in.tryTake(";")
                && !options.statement(file::getOptionsBuilder)
                && !type(file::addMessageType, file::addEnumType)) {
            throw in.expected("a message, an enum, an import or an option");
        }
    }

    private void importOne() {
        if (in.tryTake("option")) {
            requireEdition2024("import option");
            file.addOptionDependency(in.string());
        } else {
            if (in.tryTake("public")) {
                file.addPublicDependency(file.getDependencyCount());
            } else if (in.tryTake("weak")) {
                file.addWeakDependency(file.getDependencyCount());
            }
            file.addDependency(in.string());
        }
        in.expect(";");
    }

    private void requireEdition2024(String what) {
        in.requireIfStrict(file.getEdition().getNumber() >= Edition.EDITION_2024_VALUE, what + " needs edition 2024");
    }

    /** Reads a message or an enum if one comes next. The keywords may also be the type of a field. */
    private boolean type(Consumer<DescriptorProto> messages, Consumer<EnumDescriptorProto> enums) {
        Optional<SymbolVisibility> visibility = Optional.empty();
        if ((in.peek().equals("export") || in.peek().equals("local"))
                && in.peek(3).equals("{")) {
            requireEdition2024(in.peek());
            visibility = Optional.of(
                    SymbolVisibility.valueOf("VISIBILITY_" + in.take().toUpperCase(Locale.ROOT)));
        }
        if (takesKeyword("message")) {
            DescriptorProto.Builder message = message(in.word());
            visibility.ifPresent(message::setVisibility);
            messages.accept(message.build());
            return true;
        }
        if (takesKeyword("enum")) {
            EnumDescriptorProto.Builder symbols =
                    EnumDescriptorProto.newBuilder().setName(in.word());
            body(symbols::getOptionsBuilder, () -> enumMember(symbols));
            visibility.ifPresent(symbols::setVisibility);
            enums.accept(symbols.build());
            return true;
        }
        return false;
    }

    /** A type's package may begin with a keyword. */
    private boolean takesKeyword(String keyword) {
        return in.peek().equals(keyword) && !in.peek(1).equals(".") && in.tryTake(keyword);
    }

    private void body(Supplier<Message.Builder> ownOptions, Runnable member) {
        in.block(() -> {
            if (!options.statement(ownOptions)) {
                member.run();
            }
        });
    }

    private DescriptorProto.Builder message(String name) {
        DescriptorProto.Builder message = DescriptorProto.newBuilder().setName(name);
        body(message::getOptionsBuilder, () -> member(message));
        Set<String> taken = new HashSet<>();
        message.getFieldList().forEach(field -> taken.add(field.getName()));
        message.getOneofDeclList().forEach(oneOf -> taken.add(oneOf.getName()));
        for (FieldDescriptorProto.Builder field : message.getFieldBuilderList()) {
            if (field.getProto3Optional()) {
                // Such a field is alone in a oneof, which gets the name that protoc gives it.
                StringBuilder oneOf =
                        new StringBuilder(field.getName().startsWith("_") ? "" : "_").append(field.getName());
                while (!taken.add(oneOf.toString())) {
                    oneOf.insert(0, 'X');
                }
                field.setOneofIndex(message.getOneofDeclCount());
                message.addOneofDeclBuilder().setName(oneOf.toString());
            }
        }
        return message;
    }

    private void member(DescriptorProto.Builder message) {
        int max = message.getOptions().getMessageSetWireFormat() ? Integer.MAX_VALUE - 1 : FIELD_NUMBER_MAX;
        if (takesKeyword("oneof")) {
            int index = message.getOneofDeclCount();
            OneofDescriptorProto.Builder oneOf = message.addOneofDeclBuilder().setName(in.word());
            body(
                    oneOf::getOptionsBuilder,
                    () -> message.addField(
                            fields.ofOneOf(message::addNestedType).setOneofIndex(index)));
        } else if (takesKeyword("reserved")) {
            reserved(
                    max,
                    message::addReservedName,
                    (first, last) ->
                            message.addReservedRangeBuilder().setStart(first).setEnd(last + 1));
        } else if (takesKeyword("extensions")) {
            extensionRanges(max, message);
        } else if (in.tryTake("extend")) {
            extend(message::addExtension, message::addNestedType);
        } else if (!type(message::addNestedType, message::addEnumType)) {
            message.addField(fields.labelled(message::addNestedType));
        }
    }

    private void extensionRanges(int max, DescriptorProto.Builder message) {
        List<DescriptorProto.ExtensionRange.Builder> ranges = new ArrayList<>();
        do {
            range(
                    max,
                    (first, last) -> ranges.add(
                            message.addExtensionRangeBuilder().setStart(first).setEnd(last + 1)));
        } while (in.tryTake(","));
        ExtensionRangeOptions.Builder ofAll = ExtensionRangeOptions.newBuilder();
        options.bracketed(() -> options.assignment(ofAll));
        ranges.forEach(range -> range.setOptions(ofAll));
        in.expect(";");
    }

    private void extend(Consumer<FieldDescriptorProto> extensions, Consumer<DescriptorProto> types) {
        String extended = in.name();
        in.block(() ->
                extensions.accept(fields.labelled(types).setExtendee(extended).build()));
    }

    private void enumMember(EnumDescriptorProto.Builder type) {
        if (in.tryTake("reserved")) {
            reserved(
                    Integer.MAX_VALUE,
                    type::addReservedName,
                    (first, last) ->
                            type.addReservedRangeBuilder().setStart(first).setEnd(last));
            return;
        }
        EnumValueDescriptorProto.Builder value = type.addValueBuilder().setName(in.word());
        in.expect("=");
        value.setNumber(in.integer());
        options.bracketed(() -> options.assignment(value.getOptionsBuilder()));
        in.expect(";");
    }

    private void reserved(int max, Consumer<String> names, BiConsumer<Integer, Integer> ranges) {
        do {
            if (in.isAtString()) {
                // Editions have no quotes here, but printers that predate them do.
                names.accept(in.string());
            } else if (in.isAtWord()) {
                in.requireIfStrict(file.hasEdition(), "a reserved name needs quotes");
                names.accept(in.word());
            } else {
                range(max, ranges);
            }
        } while (in.tryTake(","));
        in.expect(";");
    }

    private void range(int max, BiConsumer<Integer, Integer> firstAndLast) {
        int first = in.integer();
        firstAndLast.accept(first, !in.tryTake("to") ? first : in.tryTake("max") ? max : in.integer());
    }

    private void method(MethodDescriptorProto.Builder method) {
        in.expect("rpc");
        method.setName(in.word());
        in.expect("(");
        method.setClientStreaming(in.tryTake("stream")).setInputType(in.name());
        Stream.of(")", "returns", "(").forEach(in::expect);
        method.setServerStreaming(in.tryTake("stream")).setOutputType(in.name());
        in.expect(")");
        if (!in.tryTake(";")) {
            body(method::getOptionsBuilder, () -> in.expect("option"));
        }
    }
}
