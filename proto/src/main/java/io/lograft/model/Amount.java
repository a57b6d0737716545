package io.lograft.model;

import java.util.ArrayList;
import java.util.List;

/** Numbers of things, as a person writes them in a message. The noun forms its plural with s. */
public final class Amount {
    private Amount() {}

    /** Such as {@code 1 record} and {@code 2 records}. */
    public static String of(long count, String noun) {
        return count + " " + noun + (count == 1 ? "" : "s");
    }

    /** Such as {@code 90 s}, {@code 7 min} and {@code 2 h}. */
    public static String ofSeconds(long seconds) {
        if (seconds >= 2 * 3600) {
            return seconds / 3600 + " h";
        }
        return seconds >= 2 * 60 ? seconds / 60 + " min" : seconds + " s";
    }

    /** Such as {@code 1 partition is} and {@code 2 partitions are}. */
    public static String present(long count, String noun) {
        return of(count, noun) + (count == 1 ? " is" : " are");
    }

    /** Such as {@code 1 record was} and {@code 2 records were}. */
    public static String past(long count, String noun) {
        return of(count, noun) + (count == 1 ? " was" : " were");
    }

    /** The first three of them, and how many more there are. */
    public static String some(List<?> all) {
        return some(all, all.size());
    }

    /** The same where only some examples of {@code count} things are known. */
    public static String some(List<?> examples, int count) {
        List<String> shown = new ArrayList<>();
        examples.subList(0, Math.min(3, examples.size())).forEach(one -> shown.add(one.toString()));
        if (count > shown.size()) {
            shown.add(count - shown.size() + " more");
        }
        return String.join(", ", shown);
    }
}
