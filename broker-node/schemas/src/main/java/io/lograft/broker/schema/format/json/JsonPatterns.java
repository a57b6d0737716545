package io.lograft.broker.schema.format.json;

import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * Compiles the regular expressions of JSON Schema so that no match takes long.
 *
 * <p>RE2J needs linear time, but has no look-ahead, and unrolls counted repetitions in memory. The JDK's engine takes
 * those expressions, and is stopped when it has looked at too many characters.
 */
final class JsonPatterns {
    private static final Pattern COUNT = Pattern.compile("(\\d{1,9})[,}]");
    private static final long UNROLLED_MAX = 100_000;
    private static final int LOOKS_PER_CHAR = 200;

    private JsonPatterns() {}

    /** Throws an IllegalArgumentException if the expression is invalid. The test throws one if it takes too long. */
    static Predicate<String> compile(String expression) {
        double unrolled = COUNT.matcher(expression)
                .results()
                .mapToDouble(count -> Math.max(1, Integer.parseInt(count.group(1))))
                .reduce(expression.length(), (product, count) -> product * count);
        if (unrolled > UNROLLED_MAX) {
            return backtracking(expression);
        }
        try {
            com.google.re2j.Pattern linear = com.google.re2j.Pattern.compile(expression);
            return text -> linear.matcher(text).find();
        } catch (com.google.re2j.PatternSyntaxException unsupported) {
            return backtracking(expression);
        }
    }

    private static Predicate<String> backtracking(String expression) {
        Pattern pattern = Pattern.compile(expression);
        return text -> pattern.matcher(new CountedText(text, expression)).find();
    }

    private static final class CountedText implements CharSequence {
        private final String text;
        private final String expression;
        private long looksLeft;

        CountedText(String text, String expression) {
            this.text = text;
            this.expression = expression;
            this.looksLeft = (text.length() + 100L) * LOOKS_PER_CHAR;
        }

        @Override
        public char charAt(int index) {
            if (--looksLeft < 0) {
                throw new IllegalArgumentException("it takes too long to match the pattern " + expression);
            }
            return text.charAt(index);
        }

        @Override
        public int length() {
            return text.length();
        }

        @Override
        public CharSequence subSequence(int from, int to) {
            return text.subSequence(from, to);
        }

        @Override
        public String toString() {
            return text;
        }
    }
}
