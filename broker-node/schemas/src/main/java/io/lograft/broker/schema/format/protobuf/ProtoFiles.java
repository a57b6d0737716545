package io.lograft.broker.schema.format.protobuf;

import com.google.protobuf.AnyProto;
import com.google.protobuf.ApiProto;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.DescriptorProtos;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.DescriptorValidationException;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.DurationProto;
import com.google.protobuf.EmptyProto;
import com.google.protobuf.FieldMaskProto;
import com.google.protobuf.SourceContextProto;
import com.google.protobuf.StructProto;
import com.google.protobuf.TimestampProto;
import com.google.protobuf.TypeProto;
import com.google.protobuf.WrappersProto;
import com.google.type.CalendarPeriodProto;
import com.google.type.ColorProto;
import com.google.type.DateProto;
import com.google.type.DateTimeProto;
import com.google.type.DayOfWeekProto;
import com.google.type.DecimalProto;
import com.google.type.ExprProto;
import com.google.type.FractionProto;
import com.google.type.IntervalProto;
import com.google.type.LatLngProto;
import com.google.type.MoneyProto;
import com.google.type.MonthProto;
import com.google.type.PhoneNumberProto;
import com.google.type.PostalAddressProto;
import com.google.type.QuaternionProto;
import com.google.type.TimeOfDayProto;
import io.lograft.broker.schema.format.DecodeException;
import io.lograft.broker.schema.format.ParsedSchema;
import io.lograft.broker.schema.format.SchemaLimits;
import io.lograft.broker.schema.format.SchemaSource;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Links a Protobuf schema with its imports. Each is a descriptor in base64, or .proto text. */
final class ProtoFiles {
    private static final Pattern BASE64 = Pattern.compile("[A-Za-z0-9+/=]++");

    /** Serializers import these without a reference. */
    static final List<FileDescriptor> BUILT_IN = List.of(
            AnyProto.getDescriptor(),
            ApiProto.getDescriptor(),
            DescriptorProtos.getDescriptor(),
            DurationProto.getDescriptor(),
            EmptyProto.getDescriptor(),
            FieldMaskProto.getDescriptor(),
            SourceContextProto.getDescriptor(),
            StructProto.getDescriptor(),
            TimestampProto.getDescriptor(),
            TypeProto.getDescriptor(),
            WrappersProto.getDescriptor(),
            CalendarPeriodProto.getDescriptor(),
            ColorProto.getDescriptor(),
            DateProto.getDescriptor(),
            DateTimeProto.getDescriptor(),
            DayOfWeekProto.getDescriptor(),
            DecimalProto.getDescriptor(),
            ExprProto.getDescriptor(),
            FractionProto.getDescriptor(),
            IntervalProto.getDescriptor(),
            LatLngProto.getDescriptor(),
            MoneyProto.getDescriptor(),
            MonthProto.getDescriptor(),
            PhoneNumberProto.getDescriptor(),
            PostalAddressProto.getDescriptor(),
            QuaternionProto.getDescriptor(),
            TimeOfDayProto.getDescriptor());

    private static final int DESCRIPTOR_DEPTH_MAX = SchemaLimits.DEPTH_MAX + 10;

    /** Those, and the files of Confluent's serializers. The decimal has two paths. */
    private static final Map<String, FileDescriptor> KNOWN = known(
            new SchemaSource(
                    "confluent/type/decimal.proto",
                    "syntax = 'proto3'; package confluent.type;"
                            + " message Decimal { bytes value = 1; uint32 precision = 2; int32 scale = 3; }"),
            new SchemaSource(
                    "confluent/types/decimal.proto",
                    "syntax = 'proto3'; import public 'confluent/type/decimal.proto';"),
            new SchemaSource(
                    "confluent/type/variant.proto",
                    "syntax = 'proto3'; package confluent.type;"
                            + " message Variant { bytes metadata = 1; bytes value = 2; }"),
            new SchemaSource("confluent/meta.proto", """
                    syntax = 'proto3'; package confluent; import 'google/protobuf/descriptor.proto';
                    message Meta { string doc = 1; map<string, string> params = 2; repeated string tags = 3; repeated Rule rules = 4; }
                    message Rule { string name = 1; string doc = 2; string expr = 3; string sql = 4; }
                    extend google.protobuf.FileOptions { Meta file_meta = 1088; }
                    extend google.protobuf.MessageOptions { Meta message_meta = 1088; }
                    extend google.protobuf.FieldOptions { Meta field_meta = 1088; }
                    extend google.protobuf.EnumOptions { Meta enum_meta = 1088; }
                    extend google.protobuf.EnumValueOptions { Meta enum_value_meta = 1088; }
                    """));

    private ProtoFiles() {}

    private static Map<String, FileDescriptor> known(SchemaSource... sources) {
        Map<String, FileDescriptor> files = new HashMap<>();
        BUILT_IN.forEach(file -> files.put(file.getName(), file));
        for (SchemaSource source : sources) {
            try {
                files.put(source.name(), build(source, files, ParsedSchema.Origin.NEW));
            } catch (IOException invalid) {
                throw new IllegalStateException(source.name(), invalid);
            }
        }
        return Map.copyOf(files);
    }

    static boolean isDescriptor(String source) {
        return BASE64.matcher(source).matches();
    }

    /** Each reference comes after its imports. */
    static FileDescriptor link(String source, List<SchemaSource> references, ParsedSchema.Origin origin)
            throws IOException {
        Map<String, FileDescriptor> files = new HashMap<>(KNOWN);
        for (SchemaSource reference : references) {
            // Custom options must extend the library's own types, and not a copy of them.
            if (!reference.name().equals(DescriptorProtos.getDescriptor().getName())) {
                files.put(reference.name(), build(reference, files, ParsedSchema.Origin.STORED));
            }
        }
        return build(new SchemaSource("default", source), files, origin);
    }

    private static FileDescriptor build(
            SchemaSource source, Map<String, FileDescriptor> files, ParsedSchema.Origin origin) throws IOException {
        FileDescriptorProto parsed =
                isDescriptor(source.text()) ? decoded(source.text()) : ProtoText.parse(source.text());
        List<FileDescriptor> imports = new ArrayList<>();
        for (String name : parsed.getDependencyList()) {
            if (files.containsKey(name)) {
                imports.add(files.get(name));
            } else if (origin == ParsedSchema.Origin.NEW) {
                throw new DecodeException("it imports " + name + "; register that file, and name it in the references");
            }
        }
        try {
            // A stored schema may lack an import that only defines options. A type from it would have no known fields.
            return FileDescriptor.buildFrom(
                    parsed.toBuilder().setName(source.name()).build(),
                    imports.toArray(FileDescriptor[]::new),
                    origin == ParsedSchema.Origin.STORED);
        } catch (DescriptorValidationException invalid) {
            throw new DecodeException(DecodeException.detail(invalid));
        }
    }

    private static FileDescriptorProto decoded(String base64) throws DecodeException {
        try {
            CodedInputStream in =
                    CodedInputStream.newInstance(Base64.getDecoder().decode(base64));
            in.setRecursionLimit(DESCRIPTOR_DEPTH_MAX);
            return FileDescriptorProto.parseFrom(in);
        } catch (IOException | IllegalArgumentException malformed) {
            throw new DecodeException("it is neither .proto text nor a descriptor in Base64, or is nested too deeply");
        }
    }

    /** The messages of a file, each before those within it. */
    static Stream<Descriptor> messages(FileDescriptor file) {
        return file.getMessageTypes().stream().flatMap(ProtoFiles::withNested);
    }

    private static Stream<Descriptor> withNested(Descriptor type) {
        return Stream.concat(Stream.of(type), type.getNestedTypes().stream().flatMap(ProtoFiles::withNested));
    }
}
