package io.lograft.broker.group;

import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Validates and matches the regular expression of a pattern subscription. RE2 runs in time proportional to text length
 * times pattern length, but counted repeats inflate the pattern: {@code ((x{1000}){1000}){1000}} would take a billion
 * steps. So the expanded length is limited before the pattern is compiled.
 */
public final class TopicPattern {
    private static final int LENGTH_MAX = 1_000;
    private static final int EXPANDED_LENGTH_MAX = 10_000;

    private TopicPattern() {}

    /** Why a pattern is invalid, if it is; the empty pattern is valid. */
    public static Optional<String> validationError(String pattern) {
        if (pattern.length() > LENGTH_MAX) {
            return Optional.of("the topic pattern has " + pattern.length() + " characters, at most " + LENGTH_MAX
                    + " are allowed");
        }
        long expanded = RegexSizeEstimator.of(pattern, EXPANDED_LENGTH_MAX);
        if (expanded > EXPANDED_LENGTH_MAX) {
            return Optional.of("topic pattern '" + pattern + "' repeats too much: written out it has at least "
                    + expanded + " characters, at most " + EXPANDED_LENGTH_MAX + " are allowed");
        }
        try {
            Pattern.compile(pattern);
            return Optional.empty();
        } catch (PatternSyntaxException bad) {
            return Optional.of(
                    "topic pattern '" + pattern + "' is not a regular expression (RE2): " + bad.getMessage());
        }
    }

    /** Returns the topic names that match in full. The pattern must be valid. */
    public static List<String> matches(String pattern, GroupCoordinatorTopicView catalog) {
        return catalog.names().stream().filter(matcher(pattern)).toList();
    }

    /** Returns a predicate for names that match in full. The pattern must be valid. */
    public static Predicate<String> matcher(String pattern) {
        return Pattern.compile(pattern)::matches;
    }
}
