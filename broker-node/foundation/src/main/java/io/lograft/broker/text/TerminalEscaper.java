package io.lograft.broker.text;

import java.util.Locale;

/**
 * Escapes control characters in client-supplied names and messages, so that they cannot control a terminal or forge a
 * log line. Pure.
 */
public final class TerminalEscaper {
    private static final char DELETE = 0x7f;

    private TerminalEscaper() {}

    /** The text on exactly one line. JSON on one line stays valid and keeps its meaning. */
    public static String escapeLine(String text) {
        return escapeLines(text).replace("\n", "\\n").replace("\t", "\\t");
    }

    /** The text with its line breaks and tabs kept. */
    public static String escapeLines(String text) {
        StringBuilder escaped = new StringBuilder(text.length());
        for (int at = 0; at < text.length(); at++) {
            char next = text.charAt(at);
            if (next == '\n' || next == '\t' || !isControl(next)) {
                escaped.append(next);
            } else {
                escaped.append(String.format(Locale.ROOT, next < DELETE ? "\\x%02x" : "\\u%04x", (int) next));
            }
        }
        return escaped.toString();
    }

    /** Includes Unicode's line separators, and its overrides of the writing direction, which reorder a line. */
    private static boolean isControl(char character) {
        return Character.isISOControl(character)
                || (character >= 0x2028 && character <= 0x202e)
                || (character >= 0x2066 && character <= 0x2069);
    }
}
