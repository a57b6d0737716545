package io.lograft.cli;

import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.Locale;

/**
 * The stream through which commands print text, in UTF-8. Clients choose names and messages, so characters that could
 * steer a terminal or forge a line are escaped:
 *
 * <ul>
 *   <li>{@code println} prints exactly one line, and escapes line breaks and tabs too.
 *   <li>{@code print} and {@code printf} keep line breaks and tabs, for text that is laid out already.
 *   <li>{@code write} passes bytes unchanged, for the keys and values of records.
 * </ul>
 */
public class TextStream extends PrintStream {
    private static final char DELETE = 0x7f;

    public TextStream(OutputStream out) {
        super(out, true, StandardCharsets.UTF_8);
    }

    /** The text as {@code println} prints it. JSON on one line stays valid and keeps its meaning. */
    public static String escapeLine(String text) {
        return escapeLines(text).replace("\n", "\\n").replace("\t", "\\t");
    }

    /** The text as {@code print} prints it. */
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

    @Override
    public void print(String text) {
        super.print(escapeLines(String.valueOf(text)));
    }

    @Override
    public void print(Object value) {
        print(String.valueOf(value));
    }

    @Override
    public void print(char character) {
        print(String.valueOf(character));
    }

    @Override
    public void print(char[] text) {
        print(String.valueOf(text));
    }

    @Override
    public void println(String line) {
        super.print(escapeLine(String.valueOf(line)) + "\n");
    }

    @Override
    public void println(Object value) {
        println(String.valueOf(value));
    }

    @Override
    public void println(char[] line) {
        println(String.valueOf(line));
    }
}
