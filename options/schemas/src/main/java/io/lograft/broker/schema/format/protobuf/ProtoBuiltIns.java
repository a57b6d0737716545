package io.lograft.broker.schema.format.protobuf;

import com.google.protobuf.AnyProto;
import com.google.protobuf.ApiProto;
import com.google.protobuf.DescriptorProtos;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.DurationProto;
import com.google.protobuf.EmptyProto;
import com.google.protobuf.FieldMaskProto;
import com.google.protobuf.JavaFeaturesProto;
import com.google.protobuf.SourceContextProto;
import com.google.protobuf.StructProto;
import com.google.protobuf.TimestampProto;
import com.google.protobuf.TypeProto;
import com.google.protobuf.WrappersProto;
import com.google.protobuf.compiler.PluginProtos;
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
import com.google.type.LocalizedTextProto;
import com.google.type.MoneyProto;
import com.google.type.MonthProto;
import com.google.type.PhoneNumberProto;
import com.google.type.PostalAddressProto;
import com.google.type.QuaternionProto;
import com.google.type.TimeOfDayProto;
import io.lograft.broker.schema.format.InvalidSchemaException;
import io.lograft.broker.schema.format.NamedSchemaText;
import io.lograft.broker.schema.format.ParsedSchema;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** The well-known .proto files of Google and Confluent, which a schema may import without declaring a reference. */
final class ProtoBuiltIns {
    /** The files that are compiled into Google's Java libraries. */
    static final List<FileDescriptor> COMPILED = List.of(
            AnyProto.getDescriptor(),
            ApiProto.getDescriptor(),
            DescriptorProtos.getDescriptor(),
            DurationProto.getDescriptor(),
            EmptyProto.getDescriptor(),
            FieldMaskProto.getDescriptor(),
            JavaFeaturesProto.getDescriptor(),
            PluginProtos.getDescriptor(),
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
            LocalizedTextProto.getDescriptor(),
            MoneyProto.getDescriptor(),
            MonthProto.getDescriptor(),
            PhoneNumberProto.getDescriptor(),
            PostalAddressProto.getDescriptor(),
            QuaternionProto.getDescriptor(),
            TimeOfDayProto.getDescriptor());

    /**
     * All built-in files by import path: the compiled ones, other languages' features, and Confluent's. The decimal has
     * two paths.
     */
    static final Map<String, FileDescriptor> BY_NAME = known(
            features("c_sharp", "CSharpFeatures", "csharp = 1004", ""),
            features("cpp", "CppFeatures", "cpp = 1000", """
                    enum StringType { STRING_TYPE_UNKNOWN = 0; VIEW = 1; CORD = 2; STRING = 3; }
                    bool legacy_closed_enum = 1; StringType string_type = 2; bool enum_name_uses_string_view = 3;
                    """),
            features("go", "GoFeatures", "go = 1002", """
                    enum APILevel { API_LEVEL_UNSPECIFIED = 0; API_OPEN = 1; API_HYBRID = 2; API_OPAQUE = 3; }
                    enum StripEnumPrefix { STRIP_ENUM_PREFIX_UNSPECIFIED = 0; STRIP_ENUM_PREFIX_KEEP = 1;
                      STRIP_ENUM_PREFIX_GENERATE_BOTH = 2; STRIP_ENUM_PREFIX_STRIP = 3; }
                    enum OptimizeMode { OPTIMIZE_MODE_UNSPECIFIED = 0; SPEED = 1; CODE_SIZE = 2; }
                    bool legacy_unmarshal_json_enum = 1; APILevel api_level = 2; StripEnumPrefix strip_enum_prefix = 3;
                    OptimizeMode optimize_mode = 4;
                    """),
            new NamedSchemaText(
                    "confluent/type/decimal.proto",
                    "syntax = 'proto3'; package confluent.type;"
                            + " message Decimal { bytes value = 1; uint32 precision = 2; int32 scale = 3; }"),
            new NamedSchemaText(
                    "confluent/types/decimal.proto",
                    "syntax = 'proto3'; import public 'confluent/type/decimal.proto';"),
            new NamedSchemaText(
                    "confluent/type/variant.proto",
                    "syntax = 'proto3'; package confluent.type;"
                            + " message Variant { bytes metadata = 1; bytes value = 2; }"),
            new NamedSchemaText("confluent/meta.proto", """
                    syntax = 'proto3'; package confluent; import 'google/protobuf/descriptor.proto';
                    message Meta { string doc = 1; map<string, string> params = 2; repeated string tags = 3; repeated Rule rules = 4; }
                    message Rule { string name = 1; string doc = 2; string expr = 3; string sql = 4; }
                    extend google.protobuf.FileOptions { Meta file_meta = 1088; }
                    extend google.protobuf.MessageOptions { Meta message_meta = 1088; }
                    extend google.protobuf.FieldOptions { Meta field_meta = 1088; }
                    extend google.protobuf.EnumOptions { Meta enum_meta = 1088; }
                    extend google.protobuf.EnumValueOptions { Meta enum_value_meta = 1088; }
                    """));

    private ProtoBuiltIns() {}

    private static Map<String, FileDescriptor> known(NamedSchemaText... sources) {
        Map<String, FileDescriptor> files = new HashMap<>();
        COMPILED.forEach(file -> files.put(file.getName(), file));
        for (NamedSchemaText source : sources) {
            try {
                files.put(source.name(), new ProtoFileLinker(files).link(source, ParsedSchema.Origin.NEW));
            } catch (InvalidSchemaException invalid) {
                throw new IllegalStateException(source.name(), invalid);
            }
        }
        return Map.copyOf(files);
    }

    /** Declares only the names and numbers, which is enough to encode the options. */
    private static NamedSchemaText features(String language, String type, String extension, String members) {
        return new NamedSchemaText(
                "google/protobuf/" + language + "_features.proto",
                "edition = '2023'; package pb; import 'google/protobuf/descriptor.proto';"
                        + String.format(
                                Locale.ROOT,
                                " message %s { %s } extend google.protobuf.FeatureSet { %s %s; }",
                                type,
                                members,
                                type,
                                extension));
    }
}
