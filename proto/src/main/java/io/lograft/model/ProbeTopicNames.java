package io.lograft.model;

import java.util.HexFormat;
import java.util.regex.Pattern;

/**
 * Builds and recognizes the names of the temporary topics of {@code cluster health --probe}. A name contains the id of
 * the broker that holds the topic, so the metadata show who must delete it. A user's topic may have such a name too, but
 * it is not marked as internal.
 */
public final class ProbeTopicNames {
    /** The start of each name, for which the probe's user needs an ACL. */
    public static final String PREFIX = "__lograft_probe";

    private static final Pattern NAME = Pattern.compile(PREFIX + "-[0-9]+-[0-9a-f]{16}");

    private ProbeTopicNames() {}

    public static String of(BrokerId holder, TopicId id) {
        return prefixOf(holder) + HexFormat.of().toHexDigits(id.high());
    }

    public static boolean isHeldBy(String name, BrokerId broker) {
        return name.startsWith(prefixOf(broker));
    }

    /** Returns true if {@link #of} can have built this name. It serves code that cannot ask whether a topic is internal. */
    public static boolean matches(String name) {
        return name.startsWith(PREFIX) && NAME.matcher(name).matches();
    }

    private static String prefixOf(BrokerId holder) {
        return PREFIX + "-" + holder.value() + "-";
    }
}
