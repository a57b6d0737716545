package io.lograft.model;

/**
 * Builds and recognizes the internal names of sealed topics. A sealed topic has been deleted, but keeps its replicas
 * until its last records are in remote storage. Meanwhile it has a name that clients cannot create, read or write. Only
 * a leader election accepts that name.
 */
public final class SealedNames {
    private static final String MARK = "~deleted~";
    private static final int FORMER_CHARS_MAX = 100;

    private SealedNames() {}

    /** Returns the sealed name, such as {@code orders~deleted~ID}. A sealed name is returned unchanged. */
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
