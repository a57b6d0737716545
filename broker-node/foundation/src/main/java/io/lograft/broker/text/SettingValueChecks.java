package io.lograft.broker.text;

import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Finds the syntax of a shell in the value of a setting. A properties file takes quotes, comments, {@code ~} and
 * variables as part of the value, which is seldom what their author meant. Each fault names its cure, and quotes
 * nothing of the value. Pure.
 */
public final class SettingValueChecks {
    private static final String QUOTE = "[\"'“”„‘’]";
    private static final Pattern QUOTED = Pattern.compile("(?s)" + QUOTE + ".*" + QUOTE);
    private static final Pattern QUOTE_IN_PATH = Pattern.compile("^" + QUOTE + "|[\"“”„]");
    private static final Pattern COMMENT = Pattern.compile("\\s#");
    private static final Pattern OF_WINDOWS = Pattern.compile("^[A-Za-z]:|\\p{Cntrl}");
    private static final Pattern OTHER_SEPARATOR = Pattern.compile("[:;]\\s*[/~]");
    private static final Pattern PLAIN_CHILD = Pattern.compile("(.+)/[\\w.+-]+");

    private SettingValueChecks() {}

    /** Returns the fault of a value that is in quotes, or has a comment after it. */
    public static Optional<String> faultOf(String value) {
        return COMMENT.matcher(value).find()
                ? Optional.of("it has a comment after the value; put the comment on a line of its own")
                : faultOfQuotes(value);
    }

    /** Returns the fault of a value that is in quotes. It is for values that may contain {@code #}. */
    public static Optional<String> faultOfQuotes(String value) {
        return QUOTED.matcher(value.strip()).matches() ? Optional.of("it is in quotes; remove them") : Optional.empty();
    }

    /**
     * Returns the first fault of a path, or of several with commas between them. Paths that {@link #arePresent} have
     * none.
     */
    public static Optional<String> faultOfPaths(String value, Predicate<String> exists) {
        return faultOf(value)
                .or(() ->
                        paths(value).flatMap(path -> faultOfPath(path).stream()).findFirst())
                .filter(fault -> !arePresent(value, exists));
    }

    /**
     * Returns true if each path exists as it is written, or is a plain name in a directory that does. A path always
     * means what it says. The checks only keep a directory with an unintended name from being created.
     */
    public static boolean arePresent(String value, Predicate<String> exists) {
        return value.indexOf(0) < 0
                && paths(value).allMatch(path -> {
                    Matcher child = PLAIN_CHILD.matcher(path);
                    return exists.test(path) || (child.matches() && exists.test(child.group(1)));
                });
    }

    private static Stream<String> paths(String value) {
        return Stream.of(value.split(",", -1)).map(String::strip);
    }

    private static Optional<String> faultOfPath(String path) {
        if (path.startsWith("~") || path.contains("$")) {
            return Optional.of("~ and $ are not filled in; write the whole path");
        }
        if (QUOTE_IN_PATH.matcher(path).find()) {
            return Optional.of("it has a quotation mark; remove it");
        }
        if (OF_WINDOWS.matcher(path).find()) {
            return Optional.of("it looks like a path of Windows; write a path of this machine");
        }
        return OTHER_SEPARATOR.matcher(path).find()
                ? Optional.of("directories are separated by commas")
                : Optional.empty();
    }
}
