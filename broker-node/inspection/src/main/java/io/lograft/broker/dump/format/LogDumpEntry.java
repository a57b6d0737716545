package io.lograft.broker.dump.format;

import io.lograft.broker.report.Json;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * One output line of {@code log dump}, such as a batch, a record or a problem: its kind and its fields, printable as
 * text or JSON.
 */
public record LogDumpEntry(String kind, @Json.Flat Record fields) {
    /** Strings longer than this are cut in the form for people. */
    private static final int TEXT_CHARACTERS_MAX = 120;

    /** A decoded record of an internal topic, whose type decides which fields it has. */
    public record Typed(String type, @Json.Flat Record fields) {}

    /** One line for people: the kind, and {@code name=value} for all that is not null. */
    public String toText() {
        return kind + " " + words(fields);
    }

    private static String words(Object fields) {
        return Json.fields(fields).stream()
                .filter(field -> field.value() != null)
                .map(field -> field.name() + "=" + text(field.value()))
                .collect(Collectors.joining(" "));
    }

    private static String text(Object value) {
        return switch (value) {
            case Record _, Map<?, ?> _ -> "{" + words(value) + "}";
            case List<?> list -> list.stream().map(LogDumpEntry::text).collect(Collectors.joining(" ", "[", "]"));
            case String string -> quoted(string);
            default -> value.toString();
        };
    }

    /**
     * Truncates a long string, and quotes one with blanks, quotes or control characters, so that each entry stays on
     * one line.
     */
    private static String quoted(String string) {
        boolean isLong = string.length() > TEXT_CHARACTERS_MAX;
        String shown = isLong ? string.substring(0, TEXT_CHARACTERS_MAX) : string;
        boolean isWord = !shown.isEmpty() && shown.chars().allMatch(c -> c > ' ' && c != '"' && c != '=' && c != 0x7f);
        StringBuilder text = new StringBuilder();
        if (isWord) {
            text.append(shown);
        } else {
            text.append('"');
            shown.chars().forEach(c -> appendEscaped(text, (char) c));
            text.append('"');
        }
        return isLong
                ? text.append("…(")
                        .append(string.length())
                        .append(" characters)")
                        .toString()
                : text.toString();
    }

    private static void appendEscaped(StringBuilder text, char c) {
        if (c == '"' || c == '\\') {
            text.append('\\').append(c);
        } else if (Character.isISOControl(c)) {
            text.append(String.format(Locale.ROOT, "\\u%04x", (int) c));
        } else {
            text.append(c);
        }
    }
}
