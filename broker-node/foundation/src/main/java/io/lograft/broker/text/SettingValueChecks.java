package io.lograft.broker.text;

import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Finds the syntax of a shell in the value of a setting. A properties file takes quotes, comments, {@code ~} and
 * variables as part of the value, which is never what their author meant. Each fault names its cure, and quotes
 * nothing of the value. Pure.
 */
public final class SettingValueChecks {
    private static final String QUOTE = "[\"'“”„‘’]";
    private static final Pattern QUOTED = Pattern.compile("(?s)" + QUOTE + ".*" + QUOTE);
    private static final Pattern QUOTE_IN_PATH = Pattern.compile("^" + QUOTE + "|[\"“”„]");
    private static final Pattern COMMENT = Pattern.compile("\\s#");
    private static final Pattern OF_WINDOWS = Pattern.compile("^[A-Za-z]:|\\p{Cntrl}");
    private static final Pattern OTHER_SEPARATOR = Pattern.compile("[:;]\\s*[/~]");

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

    /** Returns the first fault of a path, or of several with commas between them. */
    public static Optional<String> faultOfPaths(String value) {
        return faultOf(value)
                .or(() -> Stream.of(value.split(",", -1))
                        .flatMap(path -> faultOfPath(path.strip()).stream())
                        .findFirst());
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
