package io.lograft.table.column;

import java.util.Locale;
import java.util.function.IntFunction;

/** JSON's escapes can put half of a surrogate pair into a string. Iceberg stores UTF-8, which cannot express that. */
public final class UnpairedSurrogates {
    private UnpairedSurrogates() {}

    /** Returns the text with Unicode's replacement character for each of them. */
    public static String replaced(String text) {
        return replace(text, half -> "�");
    }

    /** Returns the text with the prefix and four hexadecimal digits for each of them. */
    public static String escaped(String text, String prefix) {
        return replace(text, half -> prefix + Integer.toHexString(half).toUpperCase(Locale.ROOT));
    }

    /** Returns a flawed value for a string that has one, and otherwise the given value. */
    static Object checked(Object value) {
        if (value instanceof String text) {
            String kept = replaced(text);
            if (!kept.equals(text)) {
                return new FlawedValue(kept, "the text has half of a surrogate pair");
            }
        }
        return value;
    }

    private static String replace(String text, IntFunction<String> replacement) {
        StringBuilder result = null;
        int copied = 0;
        int index = 0;
        while (index < text.length()) {
            int point = text.codePointAt(index);
            if (point >= Character.MIN_SURROGATE && point <= Character.MAX_SURROGATE) {
                result = result == null ? new StringBuilder() : result;
                result.append(text, copied, index).append(replacement.apply(point));
                copied = index + 1;
            }
            index += Character.charCount(point);
        }
        return result == null
                ? text
                : result.append(text, copied, text.length()).toString();
    }
}
