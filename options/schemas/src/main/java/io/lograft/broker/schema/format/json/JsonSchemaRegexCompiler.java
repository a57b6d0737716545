package io.lograft.broker.schema.format.json;

import io.lograft.broker.schema.format.SchemaTaskTimeoutException;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Compiles the regular expressions of JSON Schema so that no match takes long.
 *
 * <p>The JDK's matcher is tried first, as it is quick and needs little memory. If it backtracks too much or overflows
 * its stack, {@link NfaRegexMatcher} gives the answer.
 */
final class JsonSchemaRegexCompiler {
    private static final int STEPS_PER_CHAR = 200;

    private JsonSchemaRegexCompiler() {}

    /** Throws an IllegalArgumentException if the expression is invalid. The test throws one if it takes too long. */
    static Predicate<String> compile(String expression) {
        SchemaTaskTimeoutException.throwIfInterrupted();
        // An empty look-ahead asks for the text's length. So groups are counted even where they look at no character.
        Pattern pattern = Pattern.compile(EcmaRegexTranslator.tokens(expression).stream()
                .map(token -> (token.equals(")") || token.equals("|")) ? "(?=)" + token : token)
                .collect(Collectors.joining()));
        return text -> {
            long stepsMax = (100L + text.length() + expression.length()) * STEPS_PER_CHAR;
            try {
                return pattern.matcher(new CountedText(text, stepsMax))
                        .useTransparentBounds(true)
                        .find();
            } catch (NfaRegexMatcher.Unmatchable | StackOverflowError tooMuch) {
                return findsWithoutBacktracking(expression, text, stepsMax);
            }
        };
    }

    private static boolean findsWithoutBacktracking(String expression, String text, long stepsMax) {
        try {
            return NfaRegexMatcher.finds(EcmaRegexTranslator.tokens(expression), text, stepsMax);
        } catch (NfaRegexMatcher.Unmatchable tooMuch) {
            throw new IllegalArgumentException("it takes too long to match the pattern " + expression, tooMuch);
        }
    }

    private static final class CountedText implements CharSequence {
        private final String text;
        private long stepsLeft;

        CountedText(String text, long stepsMax) {
            this.text = text;
            this.stepsLeft = stepsMax;
        }

        private String counted() {
            if (--stepsLeft < 0) {
                throw new NfaRegexMatcher.Unmatchable();
            }
            return text;
        }

        @Override
        public char charAt(int index) {
            return counted().charAt(index);
        }

        @Override
        public int length() {
            return counted().length();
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
