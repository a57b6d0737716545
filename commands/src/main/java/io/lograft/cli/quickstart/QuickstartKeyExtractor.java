package io.lograft.cli.quickstart;

import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Chooses the record key for each line of the quickstart demo's file. For a {@code dpkg.log} it is the package name, so
 * that each package's lines stay in order. Otherwise it is the first word that varies enough to spread the lines over
 * all partitions.
 */
final class QuickstartKeyExtractor {
    private static final Pattern DPKG_LINE = Pattern.compile("\\d{4}-\\d{2}-\\d{2} \\d{2}:\\d{2}:\\d{2} [a-z]+ \\S.*");
    private static final int ACTION = 2;

    /** Enough keys for every one of six partitions to get some. */
    private static final int KEYS_WANTED = 24;

    private static final int WORDS_TRIED = 8;

    private final int position;

    private QuickstartKeyExtractor(int position) {
        this.position = position;
    }

    /** The keys for the lines of a file. */
    static QuickstartKeyExtractor of(List<String> lines) {
        for (int position = 0; position < WORDS_TRIED; position++) {
            Set<String> different = new HashSet<>();
            for (String line : lines) {
                different.add(word(words(line), position));
                if (different.size() == KEYS_WANTED) {
                    return new QuickstartKeyExtractor(position);
                }
            }
        }
        return new QuickstartKeyExtractor(0);
    }

    /** The key of a line; empty for a blank line. */
    Optional<String> keyOf(String line) {
        List<String> words = words(line);
        if (words.get(0).isEmpty()) {
            return Optional.empty();
        }
        if (!DPKG_LINE.matcher(line).matches()) {
            return Optional.of(word(words, position));
        }
        // "… install PACKAGE OLD NEW" and its like; "… status STATE PACKAGE VERSION"; "… startup archives unpack".
        return Optional.of(word(
                words,
                switch (words.get(ACTION)) {
                    case "status" -> ACTION + 2;
                    case "startup" -> ACTION;
                    default -> ACTION + 1;
                }));
    }

    private static List<String> words(String line) {
        return List.of(line.strip().split("\\s+", -1));
    }

    private static String word(List<String> words, int position) {
        return words.get(Math.min(position, words.size() - 1));
    }
}
