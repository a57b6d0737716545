package io.lograft.cli.security;

import io.lograft.model.SettingsText;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Extracts a Kafka broker's settings from a properties file, an environment file or a Compose file, following that
 * format's quoting rules. A variable that the format would substitute is returned as <code>${NAME}</code>. It does no
 * I/O, and an instance parses one file.
 */
final class KafkaBrokerConfigFileParser {
    private static final Pattern VARIABLE = Pattern.compile("\\s*(export\\s+)?(KAFKA_[\\w.-]+)\\s*=\\s*(.*)");
    private static final Pattern LIST_ITEM = Pattern.compile("\\s*-\\s+(['\"]?(KAFKA_[\\w.-]+)=.*)");
    private static final Pattern MAP_ENTRY = Pattern.compile("\\s*(['\"]?)(KAFKA_[\\w.-]+)\\1\\s*:(?:\\s+|$)(.*)");

    private static final String COMMENT = "(?:\\s+#.*)?";
    private static final Pattern BLOCK = Pattern.compile("[|>][+\\-0-9]*" + COMMENT);
    private static final Pattern SINGLE_QUOTED = Pattern.compile("'((?:[^']|'')*+)'" + COMMENT);
    private static final Pattern DOUBLE_QUOTED = Pattern.compile("\"((?:[^\"\\\\]|\\\\.)*+)\"" + COMMENT);
    private static final Pattern COMPOSE_DOLLAR = Pattern.compile("\\$(?:\\$|([A-Za-z_]\\w*))");
    private static final Pattern SHELL_SPECIAL = Pattern.compile("\\\\([\"\\\\$`])|\\$([A-Za-z_]\\w*)");

    private final Deque<String> lines;
    private final Predicate<String> isWanted;
    private final List<Map.Entry<String, String>> ofServices = new ArrayList<>();
    private final Map<String, String> variables = new TreeMap<>();
    private final List<String> otherLines = new ArrayList<>();

    private KafkaBrokerConfigFileParser(String text, Predicate<String> isWanted) {
        this.lines = new ArrayDeque<>(text.lines().toList());
        this.isWanted = isWanted;
    }

    /**
     * The settings with a wanted name. In a Compose file, each service may have the same name. Throws
     * IllegalArgumentException, which quotes no value.
     */
    static List<Map.Entry<String, String>> in(String text, Predicate<String> isWanted) {
        KafkaBrokerConfigFileParser file = new KafkaBrokerConfigFileParser(text, isWanted);
        while (!file.lines.isEmpty()) {
            file.read(file.lines.remove());
        }
        List<Map.Entry<String, String>> settings = new ArrayList<>(file.ofServices);
        settings.addAll(file.variables.entrySet());
        SettingsText.properties(String.join("\n", file.otherLines)).forEach((name, value) -> {
            if (isWanted.test(name)) {
                settings.add(Map.entry(name, unquoted(value.strip())));
            }
        });
        return settings;
    }

    private void read(String line) {
        Matcher variable = VARIABLE.matcher(line);
        Matcher item = LIST_ITEM.matcher(line);
        Matcher entry = MAP_ENTRY.matcher(line);
        if (variable.matches() && isWanted.test(variable.group(2))) {
            variables.put(variable.group(2), variableValue(variable.group(3), variable.group(1) != null));
        } else if (item.matches() && isWanted.test(item.group(2))) {
            String name = item.group(2);
            String assignment = composeValue(name, item.group(1), indentOf(line));
            ofServices.add(Map.entry(name, unquoted(assignment.substring(name.length() + 1))));
        } else if (entry.matches() && isWanted.test(entry.group(2))) {
            String name = entry.group(2);
            ofServices.add(Map.entry(name, composeValue(name, entry.group(3).strip(), indentOf(line))));
        } else {
            otherLines.add(line);
        }
    }

    /** Without quotes, a shell fills in variables, and Docker's {@code --env-file} takes the value as it is. */
    private String variableValue(String first, boolean isForShell) {
        List<String> parts = new ArrayList<>(List.of(first.strip()));
        while (!lines.isEmpty() && (parts.getLast().endsWith("\\") || hasOpenQuote(joined(parts)))) {
            parts.add(lines.remove().strip());
        }
        String value = joined(parts);
        Matcher single = SINGLE_QUOTED.matcher(value);
        Matcher twice = DOUBLE_QUOTED.matcher(value);
        if (single.matches()) {
            return single.group(1);
        }
        if (twice.matches()) {
            return asInShell(twice.group(1));
        }
        String bare = unquoted(withoutComment(value));
        return isForShell ? asInShell(bare) : bare;
    }

    private static String asInShell(String value) {
        return SHELL_SPECIAL.matcher(value).replaceAll(found -> found.group(1) == null ? "\\${$2}" : "$1");
    }

    private static boolean hasOpenQuote(String value) {
        return value.matches("'[^']*|\"(?:[^\"\\\\]|\\\\.)*+");
    }

    /** A scalar of YAML, which continues in the lines that are indented further. */
    private String composeValue(String name, String first, int indent) {
        boolean isBlock = BLOCK.matcher(first).matches();
        List<String> parts = new ArrayList<>(isBlock ? List.of() : List.of(first.strip()));
        while (!lines.isEmpty() && (lines.element().isBlank() || indentOf(lines.element()) > indent)) {
            String part = lines.remove().strip();
            if (isBlock || !part.startsWith("#")) {
                parts.add(part);
            }
        }
        String value = isBlock ? joined(parts) : scalar(name, joined(parts));
        return asInCompose(value);
    }

    static String asInCompose(String value) {
        return COMPOSE_DOLLAR.matcher(value).replaceAll(found -> found.group(1) == null ? "\\$" : "\\${$1}");
    }

    private static String scalar(String name, String text) {
        Matcher single = SINGLE_QUOTED.matcher(text);
        Matcher twice = DOUBLE_QUOTED.matcher(text);
        if (single.matches()) {
            return single.group(1).replace("''", "'");
        }
        if (twice.matches()) {
            // A properties file has the same escapes.
            return SettingsText.properties("value=" + twice.group(1)).get("value");
        }
        if (text.matches("['\"*&!\\[{].*")) {
            throw new IllegalArgumentException(name + " has an unclosed quote, or an anchor, a tag or a list of YAML."
                    + " Write the value itself, in quotes");
        }
        return withoutComment(text);
    }

    private static int indentOf(String line) {
        return line.length() - line.stripLeading().length();
    }

    private static String joined(List<String> parts) {
        return String.join("\n", parts).replace("\\\n", "").replace('\n', ' ').strip();
    }

    /** Within the double quotes of a JAAS entry, # belongs to the password. */
    private static String withoutComment(String value) {
        return value.replaceFirst("^((?:[^\"\\s]|\"(?:[^\"\\\\]|\\\\.)*+\"|\\s++(?!#))*+)\\s+#.*", "$1");
    }

    /** Removes quotes around a whole value, which users add even if the format would keep them. */
    private static String unquoted(String value) {
        return value.replaceFirst("(?s)^(['\"])(.*)\\1$", "$2");
    }
}
