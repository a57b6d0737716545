package io.lograft.cli;

import java.util.Collection;
import java.util.Optional;

/** Finds the name that a user meant by a misspelled command, option or field. */
public final class TypoSuggester {
    private TypoSuggester() {}

    /** Returns the name that differs from the word by a typo. */
    public static Optional<String> nearest(String word, Collection<String> names) {
        int allowed = word.replace("-", "").length() < 5 ? 1 : 2;
        String best = null;
        int bestDistance = allowed + 1;
        for (String name : names) {
            int distance = distance(word, name);
            if (distance < bestDistance && name.replace("-", "").length() > 1) {
                best = name;
                bestDistance = distance;
            }
        }
        return Optional.ofNullable(best);
    }

    /** Returns the Levenshtein distance. */
    private static int distance(String a, String b) {
        int[] row = new int[b.length() + 1];
        for (int j = 0; j <= b.length(); j++) {
            row[j] = j;
        }
        for (int i = 1; i <= a.length(); i++) {
            int diagonal = row[0];
            row[0] = i;
            for (int j = 1; j <= b.length(); j++) {
                int changed = diagonal + (a.charAt(i - 1) == b.charAt(j - 1) ? 0 : 1);
                diagonal = row[j];
                row[j] = Math.min(changed, 1 + Math.min(row[j], row[j - 1]));
            }
        }
        return row[b.length()];
    }
}
