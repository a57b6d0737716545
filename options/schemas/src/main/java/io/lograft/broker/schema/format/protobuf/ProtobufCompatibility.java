package io.lograft.broker.schema.format.protobuf;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Descriptors.OneofDescriptor;
import io.lograft.broker.schema.format.SchemaComparisonCache;
import io.lograft.broker.schema.format.SchemaComparisonContext;
import io.lograft.broker.schema.format.SchemaCompatibilityIssues;
import io.lograft.broker.schema.format.ValueMeaning;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Checks whether one Protobuf schema can read the records of another. Messages are matched by name, and fields by
 * number.
 */
final class ProtobufCompatibility {
    private static final String NEW_FIELD = "keep it as it was, and add a field with a new number";

    private final ProtobufFieldParameters readParameters;
    private final ProtobufFieldParameters writtenParameters;
    private final SchemaComparisonContext comparison;
    private final SchemaComparisonCache<Descriptor> pairs;
    private final SchemaComparisonCache<EnumDescriptor> enums;

    private ProtobufCompatibility(
            ProtobufFieldParameters readParameters,
            ProtobufFieldParameters writtenParameters,
            SchemaComparisonContext comparison) {
        this.readParameters = readParameters;
        this.writtenParameters = writtenParameters;
        this.comparison = comparison;
        this.pairs = new SchemaComparisonCache<>(comparison, this::messages);
        this.enums = new SchemaComparisonCache<>(comparison, this::values);
    }

    static SchemaCompatibilityIssues of(
            FileDescriptor reader,
            FileDescriptor writer,
            ProtobufFieldParameters readParameters,
            ProtobufFieldParameters writtenParameters,
            SchemaComparisonContext comparison) {
        if (!reader.getPackage().equals(writer.getPackage())) {
            return SchemaCompatibilityIssues.refusal(
                    "has the package "
                            + comparison.contrast("'" + reader.getPackage() + "'", "'" + writer.getPackage() + "'"),
                    "keep the package");
        }
        Map<String, Descriptor> known =
                ProtoFileLinker.messages(reader).collect(Collectors.toMap(Descriptor::getFullName, type -> type));
        ProtobufCompatibility rules = new ProtobufCompatibility(readParameters, writtenParameters, comparison);
        return ProtoFileLinker.messages(writer)
                .filter(type -> !type.getOptions().getMapEntry())
                .map(type -> known.containsKey(type.getFullName())
                        ? rules.pairs
                                .compare(known.get(type.getFullName()), type)
                                .within(type.getName())
                        : rules.missing(type))
                .reduce(SchemaCompatibilityIssues.NONE, SchemaCompatibilityIssues::and);
    }

    private SchemaCompatibilityIssues missing(Descriptor type) {
        return SchemaCompatibilityIssues.refusal(
                "has the message " + type.getFullName() + " in " + comparison.writer() + ", but not in "
                        + comparison.reader(),
                comparison.fixFor("keep the message", "put the new message into a schema of its own"));
    }

    private SchemaCompatibilityIssues messages(Descriptor reader, Descriptor writer) {
        SchemaCompatibilityIssues found = SchemaCompatibilityIssues.NONE;
        for (FieldDescriptor read : reader.getFields()) {
            comparison.step();
            FieldDescriptor written = writer.findFieldByNumber(read.getNumber());
            SchemaCompatibilityIssues ofField = written == null
                    ? alone(read, comparison.reader())
                    : fields(read, written).and(meanings(read, written));
            found = found.and(ofField.within(read.getName()));
        }
        for (FieldDescriptor written : writer.getFields()) {
            if (reader.findFieldByNumber(written.getNumber()) == null) {
                found = found.and(alone(written, comparison.writer()).within(written.getName()));
            }
        }
        Map<String, OneofDescriptor> earlier = writer.getRealOneofs().stream()
                .collect(Collectors.toMap(OneofDescriptor::getName, oneOf -> oneOf, (first, second) -> first));
        for (OneofDescriptor oneOf : reader.getRealOneofs()) {
            OneofDescriptor written = earlier.get(oneOf.getName());
            found = found.and(movedInto(oneOf, writer, written));
            if (written != null) {
                found = found.and(lostFrom(oneOf, written));
            }
        }
        return found;
    }

    private static SchemaCompatibilityIssues alone(FieldDescriptor field, String schema) {
        return field.isRequired()
                ? SchemaCompatibilityIssues.refusal(
                        "is required, and is only in " + schema, "add and remove only optional fields")
                : SchemaCompatibilityIssues.NONE;
    }

    private SchemaCompatibilityIssues fields(FieldDescriptor reader, FieldDescriptor writer) {
        if (!encoding(reader).equals(encoding(writer))) {
            return SchemaCompatibilityIssues.refusal(
                    "is " + comparison.contrast(ProtoPrinter.typeName(reader, ""), ProtoPrinter.typeName(writer, "")),
                    NEW_FIELD);
        }
        if (reader.isRequired() && !writer.isRequired()) {
            return SchemaCompatibilityIssues.refusal(
                    "is " + comparison.contrast("required", ProtoPrinter.label(writer)), NEW_FIELD);
        }
        return switch (reader.getJavaType()) {
            case MESSAGE -> pairs.compare(reader.getMessageType(), writer.getMessageType());
            case STRING, BYTE_STRING -> SchemaCompatibilityIssues.NONE;
            default -> labels(reader, writer);
        };
    }

    /** A name may change, and so may a number. But a name that has moved shows that a number has another meaning now. */
    private SchemaCompatibilityIssues meanings(FieldDescriptor reader, FieldDescriptor writer) {
        boolean hasMoved = !reader.getName().equals(writer.getName())
                && (reader.getContainingType().findFieldByName(writer.getName()) != null
                        || writer.getContainingType().findFieldByName(reader.getName()) != null);
        if (hasMoved) {
            return renumbered(reader.getNumber(), reader.getName(), writer.getName());
        }
        if (reader.getType() == FieldDescriptor.Type.ENUM && writer.getType() == FieldDescriptor.Type.ENUM) {
            return enums.compare(reader.getEnumType(), writer.getEnumType());
        }
        // Each value of Confluent's message for decimals has its own scale.
        return reader.getJavaType() == FieldDescriptor.JavaType.MESSAGE
                ? SchemaCompatibilityIssues.NONE
                : ValueMeaning.compare(
                        meaningOf(readParameters.of(reader)), meaningOf(writtenParameters.of(writer)), comparison);
    }

    private static Optional<ValueMeaning> meaningOf(Map<String, String> parameters) {
        return ValueMeaning.ofConnectType(
                parameters.getOrDefault("connect.name", ""), parameters.getOrDefault("scale", "0"));
    }

    private SchemaCompatibilityIssues values(EnumDescriptor reader, EnumDescriptor writer) {
        for (EnumValueDescriptor written : writer.getValues()) {
            comparison.step();
            EnumValueDescriptor read = reader.findValueByNumber(written.getNumber());
            if (read != null && (hasOtherNumberIn(reader, written) || hasOtherNumberIn(writer, read))) {
                return renumbered(written.getNumber(), read.getName(), written.getName());
            }
        }
        return SchemaCompatibilityIssues.NONE;
    }

    private static boolean hasOtherNumberIn(EnumDescriptor type, EnumValueDescriptor value) {
        EnumValueDescriptor namesake = type.findValueByName(value.getName());
        return namesake != null && namesake.getNumber() != value.getNumber();
    }

    private SchemaCompatibilityIssues renumbered(int number, String read, String written) {
        return SchemaCompatibilityIssues.refusal(
                "has the number " + number + " for " + comparison.contrast(read, written)
                        + ", so its values would be misread",
                "keep the number of each name");
    }

    /** Types of one encoding read each other's values. */
    private static String encoding(FieldDescriptor field) {
        return switch (field.getType()) {
            case INT32, INT64, UINT32, UINT64, BOOL, ENUM -> "varint";
            case SINT32, SINT64 -> "zigzag";
            case STRING, BYTES -> "bytes";
            case FIXED32, SFIXED32 -> "fixed32";
            case FIXED64, SFIXED64 -> "fixed64";
            case FLOAT, DOUBLE -> field.getType().name();
            case MESSAGE, GROUP ->
                field.isMapField()
                        ? "map"
                        : field.getType() + field.getMessageType().getFullName();
        };
    }

    /** Repeated numbers may be packed, which a single number is not. */
    private SchemaCompatibilityIssues labels(FieldDescriptor reader, FieldDescriptor writer) {
        String read = ProtoPrinter.label(reader);
        String written = ProtoPrinter.label(writer);
        if (read.equals(written)) {
            return SchemaCompatibilityIssues.NONE;
        }
        String problem = "is " + comparison.contrast(read, written);
        return ProtoPrinter.hasLabel(reader) && ProtoPrinter.hasLabel(writer)
                ? SchemaCompatibilityIssues.refusal(problem, NEW_FIELD)
                : SchemaCompatibilityIssues.warning(problem + ", so values may be lost");
    }

    /** A record may have several of the moved fields set, and a oneof keeps only one. The writer's namesake may be null. */
    private SchemaCompatibilityIssues movedInto(OneofDescriptor oneOf, Descriptor writer, OneofDescriptor namesake) {
        List<FieldDescriptor> written = oneOf.getFields().stream()
                .map(field -> writer.findFieldByNumber(field.getNumber()))
                .filter(Objects::nonNull)
                .toList();
        long placeCount = written.stream()
                .map(field -> Objects.<Object>requireNonNullElse(field.getRealContainingOneof(), field))
                .distinct()
                .count();
        List<String> moved = written.stream()
                .filter(field -> namesake == null || !namesake.equals(field.getRealContainingOneof()))
                .map(FieldDescriptor::getName)
                .toList();
        return (placeCount > 1 || (namesake != null && !moved.isEmpty()))
                ? SchemaCompatibilityIssues.refusal(
                                "is a oneof with " + moved + " in " + comparison.reader()
                                        + ", which are outside of it in " + comparison.writer(),
                                "leave these fields where they were, and add fields with new numbers")
                        .within(oneOf.getName())
                : SchemaCompatibilityIssues.NONE;
    }

    private SchemaCompatibilityIssues lostFrom(OneofDescriptor reader, OneofDescriptor writer) {

        return writer.getFields().stream()
                .filter(field -> reader.getContainingType().findFieldByNumber(field.getNumber()) == null)
                .map(field -> SchemaCompatibilityIssues.refusal(
                                "is in the oneof " + writer.getName() + " in " + comparison.writer() + ", but not in "
                                        + comparison.reader(),
                                comparison.fixFor("keep it in the oneof", "add it outside of the oneof"))
                        .within(field.getName()))
                .reduce(SchemaCompatibilityIssues.NONE, SchemaCompatibilityIssues::and);
    }
}
