package io.lograft.broker.schema.format;

import io.lograft.broker.decode.SchemaFormat;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * Limits the size, references and nesting depth of a new schema in the schema registry. The limits are checked before
 * the schema is parsed, so that a refusal is quick.
 */
public final class SchemaLimits {
    public static final int BYTES_MAX = 1 << 20;

    /** Counts the references of references too. */
    public static final int REFERENCES_MAX = 200;

    public static final int CHARS_WITH_REFERENCES_MAX = 4 << 20;
    public static final int DEPTH_MAX = 100;

    private SchemaLimits() {}

    public static void check(SchemaFormat format, String text, List<NamedSchemaText> references)
            throws InvalidSchemaException {
        checkSize(text);
        if (references.size() > REFERENCES_MAX) {
            throw new InvalidSchemaException("it has more than " + REFERENCES_MAX + " references, counting theirs");
        }
        long referred =
                references.stream().mapToLong(source -> source.text().length()).sum();
        if (text.length() + referred > CHARS_WITH_REFERENCES_MAX) {
            throw InvalidSchemaException.tooLarge(
                    "it has more than " + CHARS_WITH_REFERENCES_MAX + " characters together with its references");
        }
        if (depth(text, format == SchemaFormat.PROTOBUF ? "\"'" : "\"") > DEPTH_MAX) {
            throw new InvalidSchemaException("it is nested more than " + DEPTH_MAX
                    + " levels deep; give the inner types names, and refer to them");
        }
    }

    public static void checkSize(String text) throws InvalidSchemaException {
        int size = text.getBytes(StandardCharsets.UTF_8).length;
        if (size > BYTES_MAX) {
            throw InvalidSchemaException.tooLarge("it has " + size + " bytes, and the limit is " + BYTES_MAX
                    + "; move some of its types into references");
        }
    }

    /** The deepest nesting of braces or of brackets, outside of strings and comments. */
    private static int depth(String text, String quotes) {
        int braces = 0;
        int brackets = 0;
        int deepest = 0;
        int at = 0;
        while (at < text.length()) {
            switch (text.charAt(at)) {
                case '{' -> braces++;
                case '}' -> braces--;
                case '[' -> brackets++;
                case ']' -> brackets--;
                default -> at = lastOfStringOrComment(text, at, quotes);
            }
            deepest = Math.max(deepest, Math.max(braces, brackets));
            at++;
        }
        return deepest;
    }

    /** Returns {@code from} if neither begins there. */
    private static int lastOfStringOrComment(String text, int from, String quotes) {
        char first = text.charAt(from);
        if (quotes.indexOf(first) >= 0) {
            int at = from + 1;
            while (at < text.length() && text.charAt(at) != first) {
                at += text.charAt(at) == '\\' ? 2 : 1;
            }
            return at;
        }
        if (text.startsWith("//", from) || text.startsWith("/*", from)) {
            String closing = text.charAt(from + 1) == '/' ? "\n" : "*/";
            int found = text.indexOf(closing, from + 2);
            return found < 0 ? text.length() : found + closing.length() - 1;
        }
        return from;
    }
}
