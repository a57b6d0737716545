package io.lograft.broker.group;

import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * A pattern for names of topics. RE2 never takes more time than the text times the pattern, but counted repeats make
 * the pattern long: {@code ((x{1000}){1000}){1000}} would be a thousand million steps. So its length with all repeats
 * written out is bounded, before it is compiled.
 */
public final class TopicPattern {
    private static final int LENGTH_MAX = 1_000;
    private static final int EXPANDED_LENGTH_MAX = 10_000;

    private TopicPattern() {}

    /** Why a pattern is invalid, if it is; the empty pattern is valid. */
    public static Optional<String> mistake(String pattern) {
        if (pattern.length() > LENGTH_MAX) {
            return Optional.of("the topic pattern has " + pattern.length() + " characters, at most " + LENGTH_MAX
                    + " are allowed");
        }
        long expanded = ExpandedLength.of(pattern, EXPANDED_LENGTH_MAX);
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

    /** Names of topics that match as a whole; the pattern has no mistake. */
    public static List<String> matches(String pattern, TopicCatalog catalog) {
        return catalog.names().stream().filter(matcher(pattern)).toList();
    }

    /** Tests whether a name matches as a whole; the pattern has no mistake. */
    public static Predicate<String> matcher(String pattern) {
        return Pattern.compile(pattern)::matches;
    }
}
