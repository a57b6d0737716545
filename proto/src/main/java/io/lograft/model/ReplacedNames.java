package io.lograft.model;

import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Builds and recognizes the names of replaced topics, which a cluster may still have from Lograft 0.6.0 to 0.8.0. There a
 * restore took a deleted topic's name back from a newer topic, and called that one {@code orders-replaced-9f3a17c2-1}.
 *
 * <p>A replaced topic still belongs to its former name. The ACLs and topic policies of that name apply to it, and no pattern
 * matches it. The name alone decides that, so it also holds after the topic is deleted, and in a copy of the cluster.
 */
public final class ReplacedNames {
    private static final String MARK = "-replaced-";
    private static final int FORMER_CHARS_MAX = 200;
    private static final int NAME_CHARS_MAX = 249;
    private static final Pattern REPLACED = Pattern.compile("(.+?)(?:" + MARK + "[0-9a-f]{8}-[0-9]{1,10})+");

    private ReplacedNames() {}

    /** Returns the new name of the replaced topic. */
    public static String of(String name, TopicId restored, int incarnation) {
        return prefixOf(name) + HexFormat.of().toHexDigits((int) restored.low()) + "-" + incarnation;
    }

    /** Returns the beginning that all replaced topics of this name have. */
    public static String prefixOf(String name) {
        return name.substring(0, Math.min(name.length(), FORMER_CHARS_MAX)) + MARK;
    }

    public static boolean isReplaced(String name) {
        return !formerName(name).equals(name);
    }

    /** Returns the message for a user who wants to give such a name to a topic. */
    public static String whyReserved(String name) {
        return "the name " + name + " is reserved for a topic that a restore of " + formerName(name)
                + " has replaced; choose another ending";
    }

    /** Returns the name that a replaced topic had, which {@link #mayBeCut may be cut}. Any other name is returned unchanged. */
    public static String formerName(String name) {
        if (name.length() > NAME_CHARS_MAX || !name.contains(MARK)) {
            return name;
        }
        Matcher parts = REPLACED.matcher(name);
        return parts.matches() ? parts.group(1) : name;
    }

    /** Returns true if this result of {@link #formerName} may be only the beginning of the former name. */
    public static boolean mayBeCut(String formerName) {
        return formerName.length() == FORMER_CHARS_MAX;
    }
}
