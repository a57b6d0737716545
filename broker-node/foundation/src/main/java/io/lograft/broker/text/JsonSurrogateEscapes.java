package io.lograft.broker.text;

import java.util.HexFormat;

/**
 * Prepares JSON text for Jackson, which refuses the escape for half of a surrogate pair in the name of a field. That is
 * valid JSON, and a sender writes it if it cuts a string in the middle of an emoji. Jackson does take the character
 * itself.
 */
public final class JsonSurrogateEscapes {
    private static final int ESCAPE_CHARS = 6;

    private JsonSurrogateEscapes() {}

    /** Replaces each escape of a surrogate by its character. The text means the same, and invalid JSON stays invalid. */
    public static String unescape(String json) {
        StringBuilder result = new StringBuilder();
        int copied = 0;
        // The character after a backslash may be a backslash, which begins no escape.
        for (int at = json.indexOf('\\'); at >= 0; at = json.indexOf('\\', at + 2)) {
            char escaped = escapedAt(json, at);
            if (Character.isSurrogate(escaped)) {
                result.append(json, copied, at).append(escaped);
                copied = at + ESCAPE_CHARS;
            }
        }
        return copied == 0 ? json : result.append(json, copied, json.length()).toString();
    }

    /** Returns the character of the hexadecimal escape at this position, or 0 if there is none. */
    private static char escapedAt(String json, int start) {
        int end = start + ESCAPE_CHARS;
        if (end > json.length() || json.charAt(start + 1) != 'u') {
            return 0;
        }
        for (int at = start + 2; at < end; at++) {
            if (!HexFormat.isHexDigit(json.charAt(at))) {
                return 0;
            }
        }
        return (char) HexFormat.fromHexDigits(json, start + 2, end);
    }
}
