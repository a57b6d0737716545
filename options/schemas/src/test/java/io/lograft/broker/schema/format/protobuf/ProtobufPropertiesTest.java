package io.lograft.broker.schema.format.protobuf;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.DescriptorProtos;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorSet;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.lograft.broker.decode.SchemaFormat;
import io.lograft.broker.schema.format.SchemaDraws;
import io.lograft.broker.schema.format.SchemaProperties;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

/** The references are protoc, which the build has fetched, and Protobuf's library. */
@Tag("seeded")
final class ProtobufPropertiesTest extends SchemaProperties<FileDescriptor> {
    private static final FileDescriptor OPTIONS = DescriptorProtos.getDescriptor();

    @TempDir
    Path directory;

    @Override
    protected SchemaFormat format() {
        return SchemaFormat.PROTOBUF;
    }

    @Override
    protected String schema(SchemaDraws draws) {
        String syntax = new SchemaDraws(draws.place(), 0).oneOf("proto2", "proto3", "2023", "2024");
        boolean isEdition = syntax.startsWith("2");
        String optional = isEdition ? "" : "optional";
        return """
                %s = '%s'; package p%s; // a comment
                import 'google/protobuf/descriptor.proto';
                message M { %s reserved %s; }
                %s message Rule { %7$s bytes magic = 1; repeated double limits = 2; %7$s Rule inner = 3; }
                enum E { ZERO = 0; LESS = -0x1; reserved %8$s; }
                extend google.protobuf.FieldOptions { %7$s Rule rule = %9$d; }
                """.formatted(
                        isEdition ? "edition" : "syntax",
                        syntax,
                        Long.toHexString(draws.place()),
                        members(draws, syntax, 0),
                        draws.oneOf("90 to max", "077, 99", isEdition ? "note" : "'no' 'te'"),
                        syntax.equals("2024") ? draws.oneOf("export", "local") : "",
                        optional,
                        draws.oneOf("5 to max", "-9 to -5", "536870911"),
                        50_000 + Math.floorMod(draws.place(), 500_000_000));
    }

    private static String members(SchemaDraws draws, String syntax, int depth) {
        Map<String, String> byOneOf = new TreeMap<>();
        for (int number = 1; number <= 3; number++) {
            SchemaDraws own = draws.at(number);
            String oneOf = own.oneOf("", "", "x", "y");
            byOneOf.merge(oneOf, field(own, syntax, oneOf.isEmpty(), number, depth), String::concat);
        }
        return byOneOf.entrySet().stream()
                .map(one -> one.getKey().isEmpty()
                        ? one.getValue()
                        : "oneof " + one.getKey() + " { " + one.getValue() + "} ")
                .collect(Collectors.joining());
    }

    private static String field(SchemaDraws draws, String syntax, boolean hasLabel, int number, int depth) {
        String label = !hasLabel
                ? ""
                : switch (syntax) {
                    case "proto2" -> draws.oneOf("optional", "required", "repeated");
                    case "proto3" -> draws.oneOf("", "optional", "repeated");
                    default -> draws.oneOf("", "repeated");
                };
        String option = draws.oneOf(
                "deprecated = true",
                "json_name = 'é\\n" + number + "'",
                "(rule).magic = '\\x89P\\0\\a'",
                "(rule) = { limits: [1e+10, -inf, .5] inner < magic: 'a' 'b' > }",
                "(rule).inner.inner.magic = 'ü'");
        String type = draws.oneOf(
                "int32", "uint64", "sint32", "fixed32", "double", "string", "bytes", "Rule", "map", "group");
        if (type.equals("group") && syntax.equals("proto2") && depth < 2) {
            return "%s group G%d = %2$d [%s] { %s} "
                    .formatted(label, number, option, members(draws, syntax, depth + 1));
        }
        if (type.equals("map") && hasLabel) {
            return "map<string, E> my_f%d = %1$d [%s]; ".formatted(number, option);
        }
        if (!syntax.equals("proto3") && !label.equals("repeated")) {
            option += switch (type) {
                case "double" -> ", default = " + draws.oneOf("1e+10", "-inf", "nan", "0x10", "-.5");
                case "uint64" -> ", default = " + draws.oneOf("0xFFFFFFFFFFFFFFFF", "017");
                case "string", "bytes" -> ", default = " + draws.oneOf("'\\303\\251\\t'", "'\\\\\\0\\a'");
                default -> "";
            };
        }
        return "%s %s my_f%d = %3$d [%s]; ".formatted(label, type.matches("map|group") ? "bool" : type, number, option);
    }

    @Override
    protected List<FileDescriptor> referenceParse(List<String> texts) throws Exception {
        Files.write(
                directory.resolve("in"),
                FileDescriptorSet.newBuilder()
                        .addFile(OPTIONS.toProto())
                        .build()
                        .toByteArray());
        List<String> command = new ArrayList<>(List.of(protoc().toString(), "--descriptor_set_in=in", "-I.", "-oout"));
        for (String text : texts) {
            command.add(command.size() + ".proto");
            Files.writeString(directory.resolve(command.getLast()), text);
        }
        Process protoc = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .start();
        String output = new String(protoc.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(protoc.waitFor()).as(output).isZero();
        List<FileDescriptor> files = new ArrayList<>();
        for (FileDescriptorProto file : FileDescriptorSet.parseFrom(Files.readAllBytes(directory.resolve("out")))
                .getFileList()) {
            files.add(FileDescriptor.buildFrom(file, new FileDescriptor[] {OPTIONS}));
        }
        return files;
    }

    /** The build has put it into Maven's repository, beside the library. */
    private Path protoc() throws Exception {
        Path version = Path.of(Message.class
                        .getProtectionDomain()
                        .getCodeSource()
                        .getLocation()
                        .toURI())
                .getParent();
        Path copy = directory.resolve("protoc");
        try (Stream<Path> files = Files.walk(version.getParent().resolveSibling("protoc"))) {
            Files.copy(
                    files.filter(file -> file.toString().endsWith(".exe"))
                            .max(Path::compareTo)
                            .orElseThrow(),
                    copy,
                    StandardCopyOption.REPLACE_EXISTING);
        }
        assertThat(copy.toFile().setExecutable(true)).isTrue();
        return copy;
    }

    @Override
    protected Object meaning(FileDescriptor schema) {
        return schema.toProto();
    }

    @Override
    protected List<String> spellings(String text, FileDescriptor schema) {
        return List.of(Base64.getEncoder().encodeToString(schema.toProto().toByteArray()), text.replace('\n', '\r'));
    }

    @Override
    protected List<byte[]> payloads(FileDescriptor schema, Random random) {
        return Stream.generate(() -> ByteString.copyFrom(new byte[1])
                        .concat(message(schema.getMessageTypes().getFirst(), random)
                                .toByteString())
                        .toByteArray())
                .limit(12)
                .toList();
    }

    private static Message message(Descriptor type, Random random) {
        Message.Builder message = DynamicMessage.newBuilder(type);
        for (FieldDescriptor field : type.getFields()) {
            if (field.isRequired() || random.nextInt(3) > 0) {
                Object value = switch (field.getJavaType()) {
                    case INT -> random.nextInt(1, 1_000);
                    case LONG -> random.nextLong() | 1;
                    case FLOAT -> random.nextFloat();
                    case DOUBLE -> random.nextDouble();
                    case BOOLEAN -> true;
                    case STRING -> "größe";
                    case BYTE_STRING -> ByteString.copyFromUtf8("text");
                    case ENUM -> field.getEnumType().getValues().getLast();
                    case MESSAGE -> message(field.getMessageType(), random);
                };
                message.setField(field, field.isRepeated() ? List.of(value) : value);
            }
        }
        return message.build();
    }

    /** The reader must not lose a field either. */
    @Override
    protected boolean reads(FileDescriptor reader, FileDescriptor writer, byte[] payload) {
        try {
            return numbersSet(reader, payload).equals(numbersSet(writer, payload));
        } catch (InvalidProtocolBufferException unreadable) {
            return false;
        }
    }

    private static List<Integer> numbersSet(FileDescriptor schema, byte[] payload)
            throws InvalidProtocolBufferException {
        return DynamicMessage.parseFrom(
                        schema.getMessageTypes().getFirst(), Arrays.copyOfRange(payload, 1, payload.length))
                .getAllFields()
                .keySet()
                .stream()
                .map(FieldDescriptor::getNumber)
                .toList();
    }

    @Override
    protected boolean isKnowinglyStricter(String refusal) {
        return Stream.of("is missing from", "another type than", "has no value").anyMatch(refusal::contains);
    }
}
