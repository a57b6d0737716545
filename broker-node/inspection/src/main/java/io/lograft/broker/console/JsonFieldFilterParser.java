package io.lograft.broker.console;

import io.lograft.broker.console.JsonFieldCondition.Operator;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses a filter expression of the web console's record search, such as {@code total > 100}, into a
 * {@link RecordSearchJsonFilter}. Each instance parses one expression, on one thread.
 *
 * <pre>
 * filter    = condition { ("and" | "or") condition }
 * condition = name { "." name } [ sign value ]
 * </pre>
 */
final class JsonFieldFilterParser {
    private static final int CHARS_MAX = 1_000;
    /** Each is a pass over the record. */
    private static final int CONDITIONS_MAX = 10;

    private static final Pattern NAME = Pattern.compile("[\\p{L}\\p{N}_$@:/-]+");
    private static final Pattern WORD = Pattern.compile("[^\\s\"'()=<>~][^\\s]*");
    private static final Pattern JOINT = Pattern.compile("(?i)(and|or)\\b|&&|\\|\\|");

    private final String text;
    private int at;

    JsonFieldFilterParser(String text) {
        this.text = text;
    }

    /**
     * Returns the alternatives, each a list of conditions that must all hold. Throws IllegalArgumentException with the
     * location of a syntax error.
     */
    List<List<JsonFieldCondition>> parse() {
        if (text.length() > CHARS_MAX) {
            throw new IllegalArgumentException("the filter on fields has more than " + CHARS_MAX + " characters");
        }
        List<List<JsonFieldCondition>> alternatives = new ArrayList<>();
        String joint = "or";
        for (int count = 0; hasMore() || count > 0; count++) {
            if (count == CONDITIONS_MAX) {
                throw new IllegalArgumentException(
                        "the filter on fields has more than " + CONDITIONS_MAX + " conditions");
            }
            if (joint.equalsIgnoreCase("or") || joint.equals("||")) {
                alternatives.add(new ArrayList<>());
            }
            alternatives.getLast().add(condition());
            if (!hasMore()) {
                break;
            }
            joint = take(JOINT, "a comparison, 'and' or 'or'");
        }
        return alternatives;
    }

    private JsonFieldCondition condition() {
        boolean isOfKey = hasMore() && skip("key.");
        if (!isOfKey) {
            skip("value.");
        }
        List<String> path = new ArrayList<>();
        do {
            path.add(isAtQuote() ? quoted() : take(NAME, "the name of a field"));
        } while (skip("."));
        Operator operator = operator();
        if (operator == Operator.EXISTS) {
            return new JsonFieldCondition(isOfKey, path, operator, "", false);
        }
        boolean isQuoted = hasMore() && isAtQuote();
        return new JsonFieldCondition(isOfKey, path, operator, isQuoted ? quoted() : take(WORD, "a value"), isQuoted);
    }

    private Operator operator() {
        if (hasMore() && skip("==")) {
            return Operator.EQUALS;
        }
        for (Operator operator : Operator.values()) {
            if (operator != Operator.EXISTS && skip(operator.sign)) {
                return operator;
            }
        }
        return Operator.EXISTS;
    }

    private boolean isAtQuote() {
        return text.startsWith("\"", at) || text.startsWith("'", at);
    }

    /** A backslash takes the next character as it is. */
    private String quoted() {
        char quote = text.charAt(at++);
        StringBuilder content = new StringBuilder();
        while (at < text.length() && text.charAt(at) != quote) {
            at += text.charAt(at) == '\\' && at + 1 < text.length() ? 1 : 0;
            content.append(text.charAt(at++));
        }
        if (!skip(String.valueOf(quote))) {
            throw syntaxError("a closing quote");
        }
        return content.toString();
    }

    private String take(Pattern pattern, String what) {
        Matcher found = pattern.matcher(text).region(at, text.length());
        if (!found.lookingAt()) {
            throw syntaxError(what);
        }
        at = found.end();
        return found.group();
    }

    private boolean skip(String expected) {
        boolean isNext = text.startsWith(expected, at);
        at += isNext ? expected.length() : 0;
        return isNext;
    }

    /** Skips whitespace, and returns whether any text remains. */
    private boolean hasMore() {
        while (at < text.length() && Character.isWhitespace(text.charAt(at))) {
            at++;
        }
        return at < text.length();
    }

    private IllegalArgumentException syntaxError(String what) {
        return new IllegalArgumentException("the filter on fields needs " + what
                + (at < text.length() ? " at '" + text.substring(at) + "'" : " at its end")
                + "; write it like: customer.city = \"Bern\" and total > 100");
    }
}
