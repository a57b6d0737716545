package io.lograft.model;

import java.util.ArrayList;
import java.util.List;

/** Formats counts, durations and short lists for messages, such as "2 records". Plurals are formed by adding an s. */
public final class Amount {
    private Amount() {}

    /** Formats a count, such as {@code 1 record} or {@code 2 records}. */
    public static String of(long count, String noun) {
        return count + " " + noun + (count == 1 ? "" : "s");
    }

    /** Formats a duration, such as {@code 90 s}, {@code 7 min} or {@code 2 h}. */
    public static String ofSeconds(long seconds) {
        if (seconds >= 2 * 3600) {
            return seconds / 3600 + " h";
        }
        return seconds >= 2 * 60 ? seconds / 60 + " min" : seconds + " s";
    }

    /** Formats a count with a verb, such as {@code 1 partition is} or {@code 2 partitions are}. */
    public static String present(long count, String noun) {
        return of(count, noun) + (count == 1 ? " is" : " are");
    }

    /** Formats a count with a verb, such as {@code 1 record was} or {@code 2 records were}. */
    public static String past(long count, String noun) {
        return of(count, noun) + (count == 1 ? " was" : " were");
    }

    /** Lists the first three items, and how many more there are. */
    public static String some(List<?> all) {
        return some(all, all.size());
    }

    /** Lists up to three examples, and how many more of {@code count} items there are. */
    public static String some(List<?> examples, int count) {
        List<String> shown = new ArrayList<>();
        examples.subList(0, Math.min(3, examples.size())).forEach(one -> shown.add(one.toString()));
        if (count > shown.size()) {
            shown.add(count - shown.size() + " more");
        }
        return String.join(", ", shown);
    }
}
