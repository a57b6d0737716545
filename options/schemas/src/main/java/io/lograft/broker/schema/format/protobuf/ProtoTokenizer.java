package io.lograft.broker.schema.format.protobuf;

import com.google.protobuf.ByteString;
import com.google.protobuf.TextFormat;
import io.lograft.broker.schema.format.ParsedSchema;
import io.lograft.broker.schema.format.SchemaTaskTimeoutException;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Splits .proto text into words, numbers, strings and punctuation. A syntax error is an IllegalArgumentException that
 * names its line.
 */
final class ProtoTokenizer {
    private static final Pattern GAP = Pattern.compile("(?s)(?:[\\s\\x{FEFF}]++|//[^\\n]*+|/\\*.*?\\*/)*+");
    private static final Pattern TOKEN = Pattern.compile(
            "(?s)[A-Za-z_]\\w*+|\\.?\\d(?:[eE][+-]|[\\w.])*+|\"(?:[^\"\\\\]++|\\\\.)*+\"|'(?:[^'\\\\]++|\\\\.)*+'|/\\*|.|");
    private static final Pattern WORD_PART = Pattern.compile("[\\w.-]+");
    private static final Set<String> UNCLOSED = Set.of("\"", "'", "/*");

    private final String text;
    private final boolean isStrict;
    private final Matcher gaps;
    private final Matcher tokens;
    private String next = "";
    private int position;

    ProtoTokenizer(String text, ParsedSchema.Origin origin) {
        this.text = text;
        this.isStrict = origin == ParsedSchema.Origin.NEW;
        this.gaps = GAP.matcher(text);
        this.tokens = TOKEN.matcher(text);
        moveTo(0);
    }

    private void moveTo(int from) {
        SchemaTaskTimeoutException.throwIfInterrupted();
        position = gaps.find(from) ? gaps.end() : from;
        next = tokens.find(position) ? tokens.group() : "";
        if (UNCLOSED.contains(next)) {
            throw syntaxError(next + " is not closed");
        }
    }

    /** Returns the next token, or an empty string at the end. */
    String peek() {
        return next;
    }

    /** The token that comes so many after the next one. */
    String peek(int count) {
        int start = position;
        for (int passed = 0; passed < count; passed++) {
            moveTo(position + next.length());
        }
        String found = next;
        moveTo(start);
        return found;
    }

    String take() {
        String taken = next;
        if (taken.isEmpty()) {
            throw syntaxError("the text ends too early");
        }
        moveTo(position + taken.length());
        return taken;
    }

    /** Takes the next token if it is this one. */
    boolean tryTake(String token) {
        return next.equals(token) && !take().isEmpty();
    }

    void expect(String token) {
        if (!tryTake(token)) {
            throw expected("'" + token + "'");
        }
    }

    boolean isAtWord() {
        return !next.isEmpty() && (Character.isLetter(next.charAt(0)) || next.charAt(0) == '_');
    }

    boolean isAtString() {
        return next.startsWith("\"") || next.startsWith("'");
    }

    /** Reads an identifier. In a stored schema it may begin with a digit. */
    String word() {
        if (!isAtWord() && (isStrict || !next.matches("\\d[\\w.]*"))) {
            throw expected("a name");
        }
        return take();
    }

    /** Reads a dotted name, with an optional leading dot. */
    String name() {
        StringBuilder name = new StringBuilder(tryTake(".") ? "." : "").append(word());
        while (next.startsWith(".") || next.equals("-")) {
            requireIfStrict(
                    next.equals("."), "a name has only letters, digits and underscores, and begins with no digit");
            String joint = take();
            name.append(joint).append(joint.endsWith(".") ? word() : joint.equals("-") ? take() : "");
        }
        return name.toString();
    }

    /** Takes what follows a token without a gap, up to the next sign. Only a stored text has words like {@code a-b} or {@code 1-2}. */
    String restOfWord() {
        StringBuilder rest = new StringBuilder();
        while (!isStrict
                && WORD_PART.matcher(next).matches()
                && WORD_PART.matcher(text.substring(position - 1, position)).matches()) {
            rest.append(take());
        }
        return rest.toString();
    }

    int integer() {
        String sign = tryTake("-") ? "-" : "";
        try {
            // A stored text may have a decimal number that begins with 0.
            int number = (!isStrict && next.startsWith("0") && next.matches("\\d*[89]\\d*"))
                    ? Integer.parseInt(sign + next)
                    : Integer.decode(sign + next);
            take();
            return number;
        } catch (NumberFormatException other) {
            throw expected("a whole number of 32 bits");
        }
    }

    /** Reads a string literal, concatenating adjacent ones. */
    ByteString bytes() {
        if (!isAtString()) {
            throw expected("a string");
        }
        ByteString all = ByteString.EMPTY;
        while (isAtString()) {
            all = all.concat(unescaped(next.substring(1, next.length() - 1)));
            take();
        }
        return all;
    }

    private ByteString unescaped(String content) {
        requireIfStrict(content.indexOf('\n') < 0, "a string must end in its line");
        try {
            return TextFormat.unescapeBytes(content);
        } catch (TextFormat.InvalidEscapeSequenceException invalid) {
            requireIfStrict(false, invalid.getMessage());
            return ByteString.copyFromUtf8(content);
        }
    }

    String string() {
        return bytes().toStringUtf8();
    }

    /** Reads the statements between two braces. */
    void block(Runnable statement) {
        expect("{");
        while (!tryTake("}")) {
            if (!tryTake(";")) {
                statement.run();
            }
        }
    }

    /**
     * Enforces a rule of protoc for new schemas only. Other registries lack the rule, so a stored schema may break it.
     */
    void requireIfStrict(boolean holds, String rule) {
        if (isStrict && !holds) {
            throw syntaxError(rule);
        }
    }

    IllegalArgumentException expected(String what) {
        return syntaxError("expected " + what + ", but found " + (next.isEmpty() ? "the end" : "'" + next + "'"));
    }

    IllegalArgumentException syntaxError(String problem) {
        long line = 1
                + text.chars()
                        .limit(position)
                        .filter(character -> character == '\n')
                        .count();
        return new IllegalArgumentException(
                "at line " + line + " column " + (position - text.lastIndexOf('\n', position - 1)) + ": " + problem);
    }
}
