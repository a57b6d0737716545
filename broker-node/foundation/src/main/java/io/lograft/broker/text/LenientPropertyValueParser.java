package io.lograft.broker.text;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses hand-written values of a properties file leniently. It accepts quotes, trailing comments, {@code ~} and
 * {@code $HOME}, which the format does not support but people commonly write. Pure.
 */
public final class LenientPropertyValueParser {
    private static final Pattern COMMENT = Pattern.compile("\\s+#.*", Pattern.DOTALL);
    private static final Pattern VARIABLE =
            Pattern.compile("\\$(?:\\{([A-Za-z_][A-Za-z0-9_]*)}|([A-Za-z_][A-Za-z0-9_]*))");
    private static final Pattern PLAIN_NAME = Pattern.compile("[\\w.+-]+");
    private static final String QUOTES = "\"'“”„‘’";

    private final Map<String, String> environment;
    private final Predicate<String> exists;

    /**
     * Reads nothing yet.
     *
     * @param environment for the variables in paths
     * @param exists whether there is a file or directory of this name
     */
    public LenientPropertyValueParser(Map<String, String> environment, Predicate<String> exists) {
        this.environment = environment;
        this.exists = exists;
    }

    /** The value without a comment behind it, and without quotes around it. */
    public static String plain(String text) {
        String value = text.strip();
        boolean isQuoted = !value.isEmpty() && QUOTES.indexOf(value.charAt(0)) >= 0;
        int end = isQuoted ? closing(value) : -1;
        if (end > 0
                && (end == value.length() - 1
                        || COMMENT.matcher(value.substring(end + 1)).matches())) {
            return value.substring(1, end).strip();
        }
        return COMMENT.matcher(value).replaceFirst("");
    }

    private static int closing(String value) {
        boolean isTypewriter = value.charAt(0) == '"' || value.charAt(0) == '\'';
        for (int i = 1; i < value.length(); i++) {
            if (isTypewriter ? value.charAt(i) == value.charAt(0) : QUOTES.indexOf(value.charAt(i)) > 1) {
                return i;
            }
        }
        return -1;
    }

    /**
     * Parses and expands a comma-separated list of paths. If the directories exist exactly as written, the text is
     * returned unchanged. Throws IllegalArgumentException if it is ambiguous.
     */
    public String paths(String text) {
        List<String> written =
                Arrays.stream(text.split(",", -1)).map(String::strip).toList();
        if (written.stream().allMatch(this::isLiteral)) {
            return text;
        }
        String whole = plain(text);
        boolean isQuotedWhole = !text.strip().startsWith(whole);
        List<String> paths = new ArrayList<>();
        for (String part : whole.split(",", -1)) {
            paths.add(path(isQuotedWhole ? part.strip() : plain(part)));
        }
        return String.join(",", paths);
    }

    /** Returns whether the path exists, or is a plain name in an existing directory. */
    private boolean isLiteral(String path) {
        int slash = path.lastIndexOf('/');
        return exists.test(path)
                || (slash > 0
                        && PLAIN_NAME.matcher(path.substring(slash + 1)).matches()
                        && exists.test(path.substring(0, slash)));
    }

    private String path(String text) {
        String path = text;
        if (text.equals("~") || text.startsWith("~/")) {
            path = "$HOME" + text.substring(1);
        } else if (text.startsWith("~")) {
            throw new IllegalArgumentException("the home directory of another user has to be written out");
        }
        path = VARIABLE.matcher(path).replaceAll(found -> Matcher.quoteReplacement(variable(found)));
        if (path.matches("(?s)[A-Za-z]:.*") || path.chars().anyMatch(Character::isISOControl)) {
            throw new IllegalArgumentException("it looks like a path of Windows; write a path of this machine");
        }
        if (path.contains("${")) {
            throw new IllegalArgumentException("only variables of the environment are filled in, as ${NAME}");
        }
        if (path.matches(".*[:;]\\s*[/~].*")) {
            throw new IllegalArgumentException("directories are separated by commas");
        }
        if (path.chars().anyMatch(character -> "\"“”„".indexOf(character) >= 0)) {
            throw new IllegalArgumentException("it contains a quotation mark");
        }
        return path;
    }

    private String variable(MatchResult found) {
        String name = found.group(1) == null ? found.group(2) : found.group(1);
        String value = environment.getOrDefault(name, "");
        if (value.isEmpty()) {
            throw new IllegalArgumentException("the environment has no " + name);
        }
        return value;
    }
}
