package io.lograft.broker.schema.format.protobuf;

import com.google.protobuf.ByteString;
import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.EnumDescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.DescriptorProtos.MethodDescriptorProto;
import com.google.protobuf.DescriptorProtos.ServiceDescriptorProto;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.Descriptors.ServiceDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import com.google.protobuf.UnknownFieldSet;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * The canonical descriptor of a Protobuf schema, which is the same whether it came as .proto text or in compiled form.
 * It has fully qualified type names, JSON names and encoded options, and no comments.
 *
 * @param unknownOptions options in the text that no import defines
 */
record ProtoNormalForm(FileDescriptorProto descriptor, List<String> unknownOptions) {
    static ProtoNormalForm of(FileDescriptor file, ProtoOptionResolver options) throws InvalidProtocolBufferException {
        FileDescriptorProto.Builder normal =
                file.toProto().toBuilder().clearSourceCodeInfo().setUnknownFields(UnknownFieldSet.getDefaultInstance());
        if (normal.getSyntax().isEmpty() || normal.getSyntax().equals("proto2")) {
            normal.clearSyntax();
        }
        if (normal.getPackage().isEmpty()) {
            normal.clearPackage();
        }
        file.getMessageTypes().forEach(type -> resolve(type, normal.getMessageTypeBuilder(type.getIndex())));
        file.getExtensions().forEach(field -> resolve(field, normal.getExtensionBuilder(field.getIndex())));
        file.getServices().forEach(service -> resolve(service, normal.getServiceBuilder(service.getIndex())));
        List<String> unknown = new ArrayList<>();
        Message interpreted =
                options.interpreted(normal.build(), normal.hasPackage() ? "." + normal.getPackage() : "", unknown::add);
        return new ProtoNormalForm((FileDescriptorProto) interpreted, List.copyOf(unknown));
    }

    private static void resolve(Descriptor type, DescriptorProto.Builder normal) {
        type.getFields().forEach(field -> resolve(field, normal.getFieldBuilder(field.getIndex())));
        type.getExtensions().forEach(field -> resolve(field, normal.getExtensionBuilder(field.getIndex())));
        type.getNestedTypes().forEach(nested -> resolve(nested, normal.getNestedTypeBuilder(nested.getIndex())));
    }

    private static void resolve(FieldDescriptor field, FieldDescriptorProto.Builder normal) {
        normal.setLabel(field.toProto().getLabel()).setJsonName(field.getJsonName());
        if (field.getJavaType() == FieldDescriptor.JavaType.MESSAGE) {
            normal.setTypeName(fullName(field.getMessageType()));
            normal.setType(normal.hasType() ? normal.getType() : FieldDescriptorProto.Type.TYPE_MESSAGE);
        } else if (field.getJavaType() == FieldDescriptor.JavaType.ENUM) {
            normal.setTypeName("." + field.getEnumType().getFullName()).setType(FieldDescriptorProto.Type.TYPE_ENUM);
        }
        if (field.isExtension()) {
            normal.setExtendee(fullName(field.getContainingType()));
        }
        if (field.hasDefaultValue() && field.getDefaultValue() instanceof Number number) {
            normal.setDefaultValue(ProtoPrinter.number(field, number));
        } else if (field.hasDefaultValue() && field.getDefaultValue() instanceof ByteString bytes) {
            normal.setDefaultValue(TextFormat.escapeBytes(bytes));
        }
        if (!normal.getProto3Optional()) {
            normal.clearProto3Optional();
        }
    }

    private static void resolve(ServiceDescriptor service, ServiceDescriptorProto.Builder normal) {
        for (MethodDescriptor method : service.getMethods()) {
            MethodDescriptorProto.Builder resolved = normal.getMethodBuilder(method.getIndex());
            resolved.setInputType(fullName(method.getInputType()))
                    .setOutputType(fullName(method.getOutputType()))
                    .setClientStreaming(method.isClientStreaming())
                    .setServerStreaming(method.isServerStreaming());
        }
    }

    /** The stand-in for a type of a missing import has its name as it was written. */
    private static String fullName(Descriptor type) {
        return type.getFullName().startsWith(".") ? type.getFullName() : "." + type.getFullName();
    }

    /**
     * Returns a text that is equal for equivalent schemas. It ignores the file's name, and the order of imports, fields
     * and enums. The order of messages matters, because records identify theirs by index.
     */
    String canonicalText() {
        FileDescriptorProto.Builder file = descriptor.toBuilder()
                .clearName()
                .clearPublicDependency()
                .clearWeakDependency()
                .clearDependency()
                .addAllDependency(IntStream.range(0, descriptor.getDependencyCount())
                        .mapToObj(index -> ProtoPrinter.importOf(descriptor, index))
                        .sorted()
                        .toList())
                .clearEnumType()
                .addAllEnumType(sorted(descriptor.getEnumTypeList(), EnumDescriptorProto::getName));
        file.getMessageTypeBuilderList().forEach(ProtoNormalForm::sortMembers);
        return Base64.getEncoder().encodeToString(file.buildPartial().toByteArray()) + unknownOptions;
    }

    private static void sortMembers(DescriptorProto.Builder message) {
        List<FieldDescriptorProto> fields = sorted(message.getFieldList(), FieldDescriptorProto::getNumber);
        List<EnumDescriptorProto> enums = sorted(message.getEnumTypeList(), EnumDescriptorProto::getName);
        message.clearField().addAllField(fields).clearEnumType().addAllEnumType(enums);
        message.getNestedTypeBuilderList().forEach(ProtoNormalForm::sortMembers);
    }

    private static <T, K extends Comparable<K>> List<T> sorted(List<T> members, Function<T, K> key) {
        return members.stream().sorted(Comparator.comparing(key)).toList();
    }
}
