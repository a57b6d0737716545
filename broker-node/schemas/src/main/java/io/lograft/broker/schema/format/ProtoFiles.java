package io.lograft.broker.schema.format;

import com.google.protobuf.AnyProto;
import com.google.protobuf.ApiProto;
import com.google.protobuf.DescriptorProtos;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.DescriptorValidationException;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.DurationProto;
import com.google.protobuf.EmptyProto;
import com.google.protobuf.FieldMaskProto;
import com.google.protobuf.InvalidProtocolBufferException;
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
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;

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

    /** Kafka Connect's converter imports this type without a reference too. */
    private static final SchemaSource CONNECT_DECIMAL = new SchemaSource(
            "confluent/type/decimal.proto",
            "syntax = \"proto3\"; package confluent.type;"
                    + " message Decimal { bytes value = 1; uint32 precision = 2; int32 scale = 3; }");

    private ProtoFiles() {}

    /** Returns the last source's file. Each source comes after its imports. */
    static FileDescriptor link(List<SchemaSource> sources) throws DecodeException {
        Map<String, FileDescriptor> files = new HashMap<>();
        BUILT_IN.forEach(file -> files.put(file.getName(), file));
        FileDescriptor last = add(CONNECT_DECIMAL, files);
        for (SchemaSource source : sources) {
            last = add(source, files);
        }
        return last;
    }

    private static FileDescriptor add(SchemaSource source, Map<String, FileDescriptor> files) throws DecodeException {
        try {
            FileDescriptorProto parsed = BASE64.matcher(source.text()).matches()
                    ? FileDescriptorProto.parseFrom(Base64.getDecoder().decode(source.text()))
                    : ProtoText.parse(source.text());
            FileDescriptor[] imports = parsed.getDependencyList().stream()
                    .map(files::get)
                    .filter(Objects::nonNull)
                    .toArray(FileDescriptor[]::new);
            // An import that only defines options may be missing. If it defines a type that is used, parsing finds
            // unknown fields.
            FileDescriptor file = FileDescriptor.buildFrom(
                    parsed.toBuilder()
                            .setName(source.name())
                            .clearService()
                            .clearExtension()
                            .build(),
                    imports,
                    true);
            files.put(source.name(), file);
            return file;
        } catch (InvalidProtocolBufferException | DescriptorValidationException invalid) {
            throw new DecodeException(DecodeException.detail(invalid));
        }
    }
}
