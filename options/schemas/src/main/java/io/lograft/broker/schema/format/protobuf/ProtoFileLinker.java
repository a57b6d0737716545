package io.lograft.broker.schema.format.protobuf;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.DescriptorProtos;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.DescriptorValidationException;
import com.google.protobuf.Descriptors.FileDescriptor;
import io.lograft.broker.schema.format.InvalidSchemaException;
import io.lograft.broker.schema.format.NamedSchemaText;
import io.lograft.broker.schema.format.ParsedSchema;
import io.lograft.broker.schema.format.ParsedSchemaReferenceCache;
import io.lograft.broker.schema.format.PayloadDecodeException;
import io.lograft.broker.schema.format.SchemaLimits;
import io.lograft.broker.schema.format.SchemaTaskTimeoutException;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Links a Protobuf schema with the files that it imports. The schema and each import may be either .proto text or a
 * base64-encoded descriptor.
 */
final class ProtoFileLinker {
    private static final Pattern BASE64 = Pattern.compile("[A-Za-z0-9+/=]++");

    /** Releases of protoc add such files. They define only options, so an empty file can stand in for an unknown one. */
    private static final Pattern GOOGLES_OPTIONS = Pattern.compile("google/protobuf/\\w+_(features|options)\\.proto");

    private static final int DESCRIPTOR_DEPTH_MAX = SchemaLimits.DEPTH_MAX + 10;

    private final Map<String, FileDescriptor> files;

    ProtoFileLinker(Map<String, FileDescriptor> known) {
        this.files = new HashMap<>(known);
    }

    static boolean isDescriptor(String source) {
        return BASE64.matcher(source).matches();
    }

    /** Makes a file known to those that are added or linked after it. */
    void add(NamedSchemaText reference, ParsedSchemaReferenceCache shared) throws InvalidSchemaException {
        // Custom options must extend the library's own types, and not a copy of them.
        if (reference.name().equals(DescriptorProtos.getDescriptor().getName())) {
            return;
        }
        int half = reference.text().length() / 2;
        FileDescriptorProto parsed = shared.of(
                reference, half, FileDescriptorProto.class, () -> parse(reference, ParsedSchema.Origin.STORED));
        files.put(
                reference.name(),
                shared.of(
                        List.of(reference, named(parsed.getDependencyList())),
                        half,
                        FileDescriptor.class,
                        () -> build(parsed, ParsedSchema.Origin.STORED)));
    }

    FileDescriptor link(NamedSchemaText source, ParsedSchema.Origin origin) throws InvalidSchemaException {
        return build(parse(source, origin), origin);
    }

    /** The custom options that a linked file can use. */
    ProtoOptionResolver optionsOf(FileDescriptor file) {
        List<FileDescriptor> defining = new ArrayList<>(List.of(file));
        defining.addAll(named(file.toProto().getOptionDependencyList()));
        return new ProtoOptionResolver(withImports(defining));
    }

    private List<FileDescriptor> named(List<String> names) {
        return names.stream().filter(files::containsKey).map(files::get).toList();
    }

    private static FileDescriptorProto parse(NamedSchemaText source, ParsedSchema.Origin origin)
            throws InvalidSchemaException {
        try {
            FileDescriptorProto parsed =
                    isDescriptor(source.text()) ? decoded(source.text()) : ProtoFileParser.parse(source.text(), origin);
            return parsed.toBuilder().setName(source.name()).build();
        } catch (IllegalArgumentException | PayloadDecodeException malformed) {
            throw new InvalidSchemaException(PayloadDecodeException.detail(malformed));
        }
    }

    private FileDescriptor build(FileDescriptorProto parsed, ParsedSchema.Origin origin) throws InvalidSchemaException {
        SchemaTaskTimeoutException.throwIfInterrupted();
        for (String name : parsed.getDependencyList()) {
            if (!files.containsKey(name) && GOOGLES_OPTIONS.matcher(name).matches()) {
                files.put(name, link(new NamedSchemaText(name, ""), origin));
            }
            if (origin == ParsedSchema.Origin.NEW && !files.containsKey(name)) {
                throw new InvalidSchemaException(
                        "it imports " + name + "; register that file, and name it in the references");
            }
        }
        try {
            // A stored schema may lack an import that only defines options. A type from it would have no known fields.
            return FileDescriptor.buildFrom(
                    parsed,
                    named(parsed.getDependencyList()).toArray(FileDescriptor[]::new),
                    origin == ParsedSchema.Origin.STORED);
        } catch (DescriptorValidationException invalid) {
            throw new InvalidSchemaException(PayloadDecodeException.detail(invalid));
        }
    }

    /** These files, and all that they import directly or through others. */
    static Set<FileDescriptor> withImports(List<FileDescriptor> first) {
        Set<FileDescriptor> all = new LinkedHashSet<>();
        Deque<FileDescriptor> open = new ArrayDeque<>(first);
        while (!open.isEmpty()) {
            FileDescriptor file = open.removeFirst();
            if (all.add(file)) {
                open.addAll(file.getDependencies());
            }
        }
        return all;
    }

    private static FileDescriptorProto decoded(String base64) throws PayloadDecodeException {
        try {
            CodedInputStream in =
                    CodedInputStream.newInstance(Base64.getDecoder().decode(base64));
            in.setRecursionLimit(DESCRIPTOR_DEPTH_MAX);
            return FileDescriptorProto.parseFrom(in);
        } catch (IOException | IllegalArgumentException malformed) {
            throw new PayloadDecodeException(
                    "it is neither .proto text nor a descriptor in Base64, or is nested too deeply");
        }
    }

    /** The messages of a file, each before those within it. */
    static Stream<Descriptor> messages(FileDescriptor file) {
        return file.getMessageTypes().stream().flatMap(ProtoFileLinker::withNested);
    }

    private static Stream<Descriptor> withNested(Descriptor type) {
        return Stream.concat(Stream.of(type), type.getNestedTypes().stream().flatMap(ProtoFileLinker::withNested));
    }
}
