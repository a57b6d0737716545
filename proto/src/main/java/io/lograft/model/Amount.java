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
        List<String> shown = new ArrayList<>();
        all.subList(0, Math.min(3, all.size())).forEach(one -> shown.add(one.toString()));
        if (all.size() > shown.size()) {
            shown.add(all.size() - shown.size() + " more");
        }
        return String.join(", ", shown);
    }
}
