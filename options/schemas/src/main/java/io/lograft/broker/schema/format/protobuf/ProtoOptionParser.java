package io.lograft.broker.schema.format.protobuf;

import com.google.protobuf.DescriptorProtos.UninterpretedOption;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import java.util.StringJoiner;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Parses the option declarations in a .proto file. Option values are written in Protobuf's text format, so their
 * parsing is left to Protobuf's library.
 */
final class ProtoOptionParser {
    static final String UNINTERPRETED = "uninterpreted_option";

    private final ProtoTokenizer in;

    ProtoOptionParser(ProtoTokenizer in) {
        this.in = in;
    }

    /** Reads {@code option a = 1;} if that comes next. */
    boolean statement(Supplier<Message.Builder> target) {
        if (!in.peek().equals("option") || isAtTypeName()) {
            return false;
        }
        in.take();
        assignment(target.get());
        in.expect(";");
        return true;
    }

    private boolean isAtTypeName() {
        boolean hasDot = in.peek(1).equals(".");
        in.requireIfStrict(!hasDot, "a type of the package 'option' needs a dot before its name");
        return hasDot;
    }

    /** Reads {@code [a = 1, b = 2]} if that comes next. */
    void bracketed(Runnable each) {
        if (in.tryTake("[")) {
            do {
                in.requireIfStrict(!in.peek().equals("]"), "expected an option");
                if (!in.peek().equals("]")) {
                    each.run();
                }
            } while (in.tryTake(","));
            in.expect("]");
        }
    }

    /**
     * Protobuf's own options are set at once. A custom one needs the imports, and waits for
     * {@link ProtoOptionResolver}.
     */
    void assignment(Message.Builder options) {
        UninterpretedOption.Builder option = UninterpretedOption.newBuilder();
        do {
            boolean isCustom = in.tryTake("(");
            option.addNameBuilder()
                    .setIsExtension(isCustom)
                    .setNamePart(isCustom ? in.name() : in.word() + (in.peek().equals("-") ? in.restOfWord() : ""));
            if (isCustom) {
                in.expect(")");
            }
        } while (in.tryTake("."));
        if (!in.tryTake("=")) {
            in.requireIfStrict(false, "expected '='");
        }
        option.setAggregateValue(value() + in.restOfWord());
        try {
            Message.Builder alone = options.getDefaultInstanceForType().newBuilderForType();
            TextFormat.merge(asTextFormat(option.build()), alone);
            options.mergeFrom(alone.buildPartial());
        } catch (TextFormat.ParseException custom) {
            options.addRepeatedField(options.getDescriptorForType().findFieldByName(UNINTERPRETED), option.build());
        }
    }

    /** One scalar, or all up to the closing brace. There is a space between two tokens. */
    String value() {
        StringJoiner value = new StringJoiner(" ");
        int depth = 0;
        do {
            String token = token();
            switch (token) {
                case "{", "[", "(" -> depth++;
                case "}", "]", ")" -> depth--;
                default -> {}
            }
            value.add(token);
        } while (depth > 0);
        return value.toString();
    }

    private String token() {
        if (in.isAtString()) {
            return '"' + TextFormat.escapeBytes(in.bytes()) + '"';
        }
        return in.isAtWord() ? in.name() : (in.tryTake("-") ? "-" : "") + in.take();
    }

    /** {@code (a).b = 1} becomes {@code [ a ] { b : 1 }}. */
    static String asTextFormat(UninterpretedOption option) {
        return option.getNameList().stream()
                        .map(part -> part.getIsExtension() ? "[ " + part.getNamePart() + " ]" : part.getNamePart())
                        .collect(Collectors.joining(" { "))
                + " : " + option.getAggregateValue() + " }".repeat(Math.max(0, option.getNameCount() - 1));
    }
}
