package io.lograft.broker.schema.format.protobuf;

import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import io.lograft.broker.schema.format.InvalidSchemaException;
import io.lograft.broker.schema.format.SchemaTaskTimeoutException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Validates a Protobuf schema against the rules that protoc enforces but Protobuf's Java library does not. The
 * libraries of other languages reject a file that breaks them.
 */
final class ProtoFileValidator {
    private static final int INTERNAL_NUMBER_MIN = 19_000;
    private static final int INTERNAL_NUMBER_MAX = 19_999;

    private record Numbers(int first, int last) {}

    private final FileDescriptorProto source;
    private final boolean isProto3;

    private ProtoFileValidator(FileDescriptorProto source) {
        this.source = source;
        this.isProto3 = source.getSyntax().equals("proto3");
    }

    static void check(FileDescriptor file) throws InvalidSchemaException {
        ProtoFileValidator rules = new ProtoFileValidator(file.toProto());
        require(
                Set.copyOf(rules.source.getDependencyList()).size() == rules.source.getDependencyCount(),
                "it imports a file twice");
        uniqueNames(file);
        rules.members(file.getExtensions(), file.getEnumTypes());
        for (Descriptor type : ProtoFileLinker.messages(file).toList()) {
            rules.message(type);
        }
    }

    private static void uniqueNames(FileDescriptor file) throws InvalidSchemaException {
        Set<String> taken = ProtoFileLinker.withImports(file.getDependencies()).stream()
                .flatMap(ProtoFileValidator::names)
                .collect(Collectors.toCollection(HashSet::new));
        for (String name : names(file).toList()) {
            require(
                    taken.add(name),
                    name + " is defined twice; rename one. The values of an enum are in the scope around it");
        }
    }

    private static Stream<String> names(FileDescriptor file) {
        List<String> names = new ArrayList<>();
        List<EnumDescriptor> enums = new ArrayList<>(file.getEnumTypes());
        ProtoFileLinker.messages(file).forEach(type -> {
            names.add(type.getFullName());
            type.getFields().forEach(field -> names.add(field.getFullName()));
            type.getOneofs().forEach(oneOf -> names.add(oneOf.getFullName()));
            enums.addAll(type.getEnumTypes());
        });
        for (EnumDescriptor type : enums) {
            String scope = type.getFullName().substring(0, type.getFullName().lastIndexOf('.') + 1);
            names.add(type.getFullName());
            type.getValues().forEach(value -> names.add(scope + value.getName()));
        }
        return names.stream();
    }

    @SuppressWarnings("deprecation") // Files that have the option for old conflicts are still valid.
    private void message(Descriptor type) throws InvalidSchemaException {
        String title = "message " + type.getFullName();
        DescriptorProto proto = type.toProto();
        boolean needsJsonNames = (isProto3 && !proto.getOptions().getDeprecatedLegacyJsonFieldConflicts())
                || (source.hasEdition()
                        && !source.getOptions().getFeatures().hasJsonFormat()
                        && !proto.getOptions().getFeatures().hasJsonFormat());
        Set<String> jsonNames = new HashSet<>();
        List<Numbers> numbers = new ArrayList<>();
        for (FieldDescriptor field : type.getFields()) {
            require(
                    !type.isReservedNumber(field.getNumber()) && !type.isReservedName(field.getName()),
                    field,
                    "has a reserved number or name; choose another");
            require(jsonNames.add(field.getJsonName()) || !needsJsonNames, field, "has the JSON name of another field");
            field(field);
            numbers.add(new Numbers(field.getNumber(), field.getNumber()));
        }
        proto.getReservedRangeList().forEach(range -> numbers.add(new Numbers(range.getStart(), range.getEnd() - 1)));
        proto.getExtensionRangeList().forEach(range -> numbers.add(new Numbers(range.getStart(), range.getEnd() - 1)));
        disjoint(title, numbers, 1);
        require(
                !isProto3 || proto.getExtensionRangeCount() == 0,
                title + " has extensions, which proto3 does not allow");
        require(type.getOneofs().stream().allMatch(oneOf -> oneOf.getFieldCount() > 0), title + " has an empty oneof");
        members(type.getExtensions(), type.getEnumTypes());
    }

    private void members(List<FieldDescriptor> extensions, List<EnumDescriptor> enums) throws InvalidSchemaException {
        for (FieldDescriptor extension : extensions) {
            require(
                    !extension.isRequired() && !extension.isMapField(),
                    extension,
                    "is an extension, and so cannot be required or a map");
            field(extension);
        }
        for (EnumDescriptor type : enums) {
            enumType(type);
        }
    }

    private void field(FieldDescriptor field) throws InvalidSchemaException {
        int number = field.getNumber();
        require(
                (number <= ProtoFileParser.FIELD_NUMBER_MAX || field.isExtension())
                        && (number < INTERNAL_NUMBER_MIN || number > INTERNAL_NUMBER_MAX),
                field,
                "has a number that Protobuf does not allow");
        require(
                !isProto3 || !(field.isRequired() || field.hasDefaultValue()),
                field,
                "is required or has a default, which proto3 does not allow");
        require(
                ProtoPrinter.isProto2(source) || field.toProto().getType() != FieldDescriptorProto.Type.TYPE_GROUP,
                field,
                "is a group, which only proto2 has");
        boolean isImplicit = !field.isRepeated() && !field.hasPresence();
        require(!isImplicit || !field.hasDefaultValue(), field, "has implicit presence, and so cannot have a default");
        if (field.getJavaType() == FieldDescriptor.JavaType.ENUM && !field.isExtension()) {
            require(
                    !field.getEnumType().isClosed() || !(isProto3 || isImplicit),
                    field,
                    "needs an open enum, such as one of proto3");
        }
        if (field.isMapField()) {
            List<FieldDescriptor> parts = field.getMessageType().getFields();
            require(
                    parts.size() == 2 && isKey(parts.getFirst()),
                    field,
                    "is a map, whose keys must be whole numbers, booleans or strings");
        }
    }

    private static boolean isKey(FieldDescriptor field) {
        return switch (field.getJavaType()) {
            case INT, LONG, BOOLEAN, STRING -> true;
            default -> false;
        };
    }

    private static void enumType(EnumDescriptor type) throws InvalidSchemaException {
        String title = "enum " + type.getFullName();
        require(
                type.isClosed() || type.getValues().getFirst().getNumber() == 0,
                title + " does not begin with 0; add a first value with that number");
        List<Numbers> numbers = type.getValues().stream()
                .map(value -> new Numbers(value.getNumber(), value.getNumber()))
                .distinct()
                .collect(Collectors.toCollection(ArrayList::new));
        require(
                (numbers.size() < type.getValues().size()) == type.getOptions().getAllowAlias(),
                title + " must have allow_alias if two values have the same number, and only then");
        require(
                type.getValues().stream().noneMatch(value -> type.isReservedName(value.getName())),
                title + " has a value with a reserved name");
        type.toProto()
                .getReservedRangeList()
                .forEach(range -> numbers.add(new Numbers(range.getStart(), range.getEnd())));
        disjoint(title, numbers, Integer.MIN_VALUE);
    }

    private static void disjoint(String title, List<Numbers> all, long lowest) throws InvalidSchemaException {
        long free = lowest;
        for (Numbers range :
                all.stream().sorted(Comparator.comparingInt(Numbers::first)).toList()) {
            require(
                    range.first >= free && range.last >= range.first,
                    title + " has the number " + range.first + " twice, or in an invalid range");
            free = range.last + 1L;
        }
    }

    private static void require(boolean holds, FieldDescriptor field, String problem) throws InvalidSchemaException {
        require(holds, "field '" + field.getFullName() + "' " + problem);
    }

    private static void require(boolean holds, String problem) throws InvalidSchemaException {
        SchemaTaskTimeoutException.throwIfInterrupted();
        if (!holds) {
            throw new InvalidSchemaException(problem);
        }
    }
}
