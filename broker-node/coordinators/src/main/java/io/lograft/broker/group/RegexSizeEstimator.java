package io.lograft.broker.group;

import com.google.re2j.Matcher;
import com.google.re2j.Pattern;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Computes the length that a regular expression (RE2) would have if its counted repeats, such as {@code x{1000}}, were
 * written out. Nested repeats multiply, and consecutive repeats add up. An escape or a character class counts as one
 * character.
 */
public final class RegexSizeEstimator {
    private static final Pattern REPEAT = Pattern.compile("\\{([0-9]{1,4})(?:,([0-9]{0,4}))?\\}");
    private static final Pattern FLAGS = Pattern.compile("\\(\\?[a-zA-Z-]*\\)");
    private static final String ESCAPE = "\\\\(?:[pPx]\\{[^}]*\\}|.)";
    private static final Pattern QUOTE = Pattern.compile("(?s)\\\\Q.*?(?:\\\\E|$)");
    private static final Pattern ATOM =
            Pattern.compile("(?s)" + ESCAPE + "|\\[\\^?\\]?(?:\\[:\\^?[a-z]+:\\]|" + ESCAPE + "|[^\\]\\\\])*\\]|.");

    private RegexSizeEstimator() {}

    /** Stops counting above {@code max}. The result for an invalid pattern has no meaning. */
    public static long of(String pattern, long max) {
        Deque<Long> groupStarts = new ArrayDeque<>();
        long length = 0;
        // The length of what a repeat at this place would apply to.
        long operand = 0;
        String rest = pattern;
        while (!rest.isEmpty() && length <= max) {
            Matcher token = next(rest);
            String text = token.group();
            rest = rest.substring(text.length());
            if (token.pattern().equals(REPEAT)) {
                long added = operand * (count(token) - 1);
                length += added;
                operand += added;
            } else if (text.equals("(")) {
                groupStarts.push(length++);
            } else if (text.equals(")") && !groupStarts.isEmpty()) {
                operand = ++length - groupStarts.pop();
            } else if (!token.pattern().equals(ATOM) || "*+?".contains(text)) {
                // These may leave the operand as it is: "(ab)\\Q\\E{9}" repeats the group.
                length += text.length();
                operand += text.length();
            } else {
                length++;
                operand = 1;
            }
        }
        return length;
    }

    private static Matcher next(String rest) {
        for (Pattern kind : new Pattern[] {REPEAT, FLAGS, QUOTE, ATOM}) {
            Matcher token = kind.matcher(rest);
            if (token.lookingAt()) {
                return token;
            }
        }
        throw new IllegalStateException("every character is an atom, but not the first of '" + rest + "'");
    }

    private static int count(Matcher repeat) {
        String most = repeat.group(2) == null || repeat.group(2).isEmpty() ? repeat.group(1) : repeat.group(2);
        return Math.max(1, Integer.parseInt(most));
    }
}
