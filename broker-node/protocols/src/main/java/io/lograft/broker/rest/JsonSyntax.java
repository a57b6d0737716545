package io.lograft.broker.rest;

import com.fasterxml.jackson.core.StreamReadConstraints;
import java.util.BitSet;

/**
 * Tells whether UTF-8 text is JSON. A read asks this for every key and value, and a parser would answer "no" with an
 * exception. A value beyond Jackson's default limits does not count as JSON, because it would stop the reader's parser.
 * Pure.
 *
 * <p>Each helper takes the position at which its part begins, and returns the one behind it, or {@link #MALFORMED}.
 */
final class JsonSyntax {
    private static final int MALFORMED = -1;

    private JsonSyntax() {}

    /** Returns true if the text is exactly one JSON value. The caller has checked that it is UTF-8. */
    static boolean isValue(byte[] text) {
        // Says of each open bracket whether it begins an object.
        BitSet objects = new BitSet();
        int depth = 0;
        int at = 0;
        while (at != MALFORMED) {
            at = afterSpaces(text, at);
            int first = byteAt(text, at);
            if (first == '{' || first == '[') {
                if (depth == StreamReadConstraints.DEFAULT_MAX_DEPTH) {
                    return false;
                }
                objects.set(depth++, first == '{');
                at = afterSpaces(text, at + 1);
                if (byteAt(text, at) != (first == '{' ? '}' : ']')) {
                    at = first == '{' ? afterName(text, at) : at;
                    continue;
                }
            } else {
                at = afterScalar(text, at);
                if (at == MALFORMED) {
                    return false;
                }
                at = afterSpaces(text, at);
            }
            while (depth > 0 && byteAt(text, at) == (objects.get(depth - 1) ? '}' : ']')) {
                depth--;
                at = afterSpaces(text, at + 1);
            }
            if (depth == 0 || byteAt(text, at) != ',') {
                return depth == 0 && at == text.length;
            }
            at = objects.get(depth - 1) ? afterName(text, afterSpaces(text, at + 1)) : at + 1;
        }
        return false;
    }

    /** Passes the name of a field and its colon. */
    private static int afterName(byte[] text, int start) {
        int end = byteAt(text, start) == '"' ? afterString(text, start) : MALFORMED;
        if (end == MALFORMED || end - start - 2 > StreamReadConstraints.DEFAULT_MAX_NAME_LEN) {
            return MALFORMED;
        }
        int colon = afterSpaces(text, end);
        return byteAt(text, colon) == ':' ? colon + 1 : MALFORMED;
    }

    private static int afterScalar(byte[] text, int start) {
        return switch (byteAt(text, start)) {
            case '"' -> afterString(text, start);
            case 't' -> afterWord(text, start, "true");
            case 'f' -> afterWord(text, start, "false");
            case 'n' -> afterWord(text, start, "null");
            default -> afterNumber(text, start);
        };
    }

    private static int afterWord(byte[] text, int start, String word) {
        for (int index = 0; index < word.length(); index++) {
            if (byteAt(text, start + index) != word.charAt(index)) {
                return MALFORMED;
            }
        }
        return start + word.length();
    }

    private static int afterString(byte[] text, int start) {
        int at = start + 1;
        while (at != MALFORMED && at < text.length) {
            byte next = text[at];
            if (next == '"') {
                return at + 1;
            }
            if (next >= 0 && next < ' ') {
                return MALFORMED;
            }
            at = next == '\\' ? afterEscape(text, at) : at + 1;
        }
        return MALFORMED;
    }

    private static int afterEscape(byte[] text, int start) {
        int kind = byteAt(text, start + 1);
        if (kind != 'u') {
            return "\"\\/bfnrt".indexOf(kind) >= 0 ? start + 2 : MALFORMED;
        }
        for (int at = start + 2; at < start + 6; at++) {
            if ("0123456789abcdefABCDEF".indexOf(byteAt(text, at)) < 0) {
                return MALFORMED;
            }
        }
        return start + 6;
    }

    private static int afterNumber(byte[] text, int start) {
        int firstDigit = byteAt(text, start) == '-' ? start + 1 : start;
        int at = byteAt(text, firstDigit) == '0' ? firstDigit + 1 : afterDigits(text, firstDigit);
        int signCount = 0;
        if (byteAt(text, at) == '.') {
            signCount++;
            at = afterDigits(text, at + 1);
        }
        if (byteAt(text, at) == 'e' || byteAt(text, at) == 'E') {
            int signs = byteAt(text, at + 1) == '+' || byteAt(text, at + 1) == '-' ? 2 : 1;
            signCount += signs;
            at = afterDigits(text, at + signs);
        }
        return at - firstDigit - signCount > StreamReadConstraints.DEFAULT_MAX_NUM_LEN ? MALFORMED : at;
    }

    /** Passes one digit or more. */
    private static int afterDigits(byte[] text, int start) {
        int at = start;
        while (at < text.length && text[at] >= '0' && text[at] <= '9') {
            at++;
        }
        return at > start ? at : MALFORMED;
    }

    private static int afterSpaces(byte[] text, int start) {
        int at = start;
        while (at < text.length && (text[at] == ' ' || text[at] == '\n' || text[at] == '\r' || text[at] == '\t')) {
            at++;
        }
        return at;
    }

    /** Returns 0 outside the text, which no rule of the grammar takes. */
    private static int byteAt(byte[] text, int position) {
        return position >= 0 && position < text.length ? text[position] & 0xff : 0;
    }
}
