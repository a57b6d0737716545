package io.lograft.model;

/**
 * The names of sealed topics. A deleted topic is sealed until its last records are uploaded: it keeps its replicas, and
 * has a name that no client can give, read or write. Only an election takes it.
 */
public final class SealedNames {
    private static final String MARK = "~deleted~";
    private static final int FORMER_CHARS_MAX = 100;

    private SealedNames() {}

    /** Such as {@code orders~deleted~ID}. A sealed name stays as it is. */
    public static String of(String name, TopicId id) {
        return isSealed(name) ? name : name.substring(0, Math.min(name.length(), FORMER_CHARS_MAX)) + MARK + id;
    }

    public static boolean isSealed(String name) {
        return name.contains(MARK);
    }

    public static boolean belongsTo(String name, TopicId id) {
        return name.endsWith(MARK + id);
    }
}
