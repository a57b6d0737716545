package io.lograft.broker.schema.format.protobuf;

import com.google.protobuf.ByteString;
import com.google.protobuf.DescriptorProtos.UninterpretedOption;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import com.squareup.wire.schema.internal.parser.OptionElement;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Rewrites the options that Wire has parsed in Protobuf's text format, which Protobuf's library can read. */
final class ProtoOptionText {
    static final String UNINTERPRETED = "uninterpreted_option";

    private ProtoOptionText() {}

    /** Protobuf's own options are set at once. A custom one needs the imports, and waits for {@link ProtoOptions}. */
    static void add(List<OptionElement> options, Supplier<Message.Builder> target) {
        for (OptionElement option : options) {
            Message.Builder builder = target.get();
            if (option.isParenthesized() || !isSet(nested(option), builder)) {
                UninterpretedOption.Builder waiting =
                        UninterpretedOption.newBuilder().setAggregateValue(value(option.getKind(), option.getValue()));
                waiting.addNameBuilder().setNamePart(option.getName()).setIsExtension(option.isParenthesized());
                builder.addRepeatedField(
                        builder.getDescriptorForType().findFieldByName(UNINTERPRETED), waiting.build());
            }
        }
    }

    /** Registries accept options that they do not know, so such an option is no error. */
    private static boolean isSet(String option, Message.Builder builder) {
        try {
            TextFormat.merge(option, builder);
            return true;
        } catch (TextFormat.ParseException unknown) {
            return false;
        }
    }

    /** {@code a.b = 1} becomes {@code a { b: 1 }}. */
    private static String nested(OptionElement option) {
        String[] names = option.getName().split("\\.", -1);
        return String.join(" { ", names) + ": " + value(option.getKind(), option.getValue())
                + " }".repeat(names.length - 1);
    }

    private static String value(OptionElement.Kind kind, Object value) {
        return switch (value) {
            case OptionElement inner -> "{ " + nested(inner) + " }";
            case OptionElement.OptionPrimitive scalar -> value(scalar.getKind(), scalar.getValue());
            case Map<?, ?> fields ->
                fields.entrySet().stream()
                        .map(field -> field.getKey() + ": " + value(OptionElement.Kind.STRING, field.getValue()))
                        .collect(Collectors.joining(" ", "{ ", " }"));
            case List<?> elements ->
                elements.stream()
                        .map(element -> value(OptionElement.Kind.STRING, element))
                        .collect(Collectors.joining(", ", "[", "]"));
            default ->
                kind == OptionElement.Kind.STRING
                        ? '"' + TextFormat.escapeBytes(ByteString.copyFromUtf8(value.toString())) + '"'
                        : value.toString();
        };
    }
}
