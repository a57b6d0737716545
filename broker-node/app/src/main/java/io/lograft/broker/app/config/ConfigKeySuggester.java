package io.lograft.broker.app.config;

import io.lograft.model.SettingUnit;
import java.util.Collection;
import java.util.Comparator;
import java.util.Locale;
import java.util.Optional;

/**
 * Suggests the intended key for a misspelled configuration key ("did you mean …?"). It corrects only typos, because a
 * suggestion with another unit or meaning (minutes for bytes, min for max) is worse than none. Pure.
 */
final class ConfigKeySuggester {
    private ConfigKeySuggester() {}

    /** Returns the key that differs only by a small typo, letter case or separators. */
    static Optional<String> nearest(String name, Collection<String> keys) {
        String plain = name.replaceAll("([a-z0-9])([A-Z])", "$1.$2")
                .replaceAll("[^A-Za-z0-9]+", ".")
                .toLowerCase(Locale.ROOT);
        return keys.stream()
                .filter(key -> SettingUnit.of(key) == SettingUnit.of(plain) && isTypo(plain, key))
                .min(Comparator.comparingInt(key -> distance(plain, key)));
    }

    private static boolean isTypo(String plain, String key) {
        String[] found = plain.split("\\.", -1);
        String[] meant = key.split("\\.", -1);
        if (found.length != meant.length) {
            return plain.replace(".", "").equals(key.replace(".", ""));
        }
        int edits = 0;
        for (int i = 0; i < found.length; i++) {
            int distance = distance(found[i], meant[i]);
            // Short words such as min, max and ms are too close to each other to tell which was meant.
            if (distance > (meant[i].length() <= 3 ? 0 : meant[i].length() <= 5 ? 1 : 2)) {
                return false;
            }
            edits += distance;
        }
        return edits <= 3;
    }

    /** How many characters must be inserted, dropped, changed, or exchanged with the next one. */
    private static int distance(String from, String to) {
        int[][] steps = new int[from.length() + 1][to.length() + 1];
        for (int i = 0; i <= from.length(); i++) {
            for (int j = 0; j <= to.length(); j++) {
                if (i == 0 || j == 0) {
                    steps[i][j] = i + j;
                    continue;
                }
                int change = from.charAt(i - 1) == to.charAt(j - 1) ? 0 : 1;
                int least = Math.min(steps[i - 1][j - 1] + change, Math.min(steps[i - 1][j], steps[i][j - 1]) + 1);
                boolean isExchanged = i > 1
                        && j > 1
                        && from.charAt(i - 1) == to.charAt(j - 2)
                        && from.charAt(i - 2) == to.charAt(j - 1);
                steps[i][j] = isExchanged ? Math.min(least, steps[i - 2][j - 2] + 1) : least;
            }
        }
        return steps[from.length()][to.length()];
    }
}
