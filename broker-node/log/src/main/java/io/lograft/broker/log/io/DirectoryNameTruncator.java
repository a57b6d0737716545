package io.lograft.broker.log.io;

/**
 * Builds a directory name from a topic name and a suffix, within the file system's limit of 255 bytes. A topic name may
 * have 249, so it is truncated if necessary, and the suffix must make the name unique. Names are ASCII.
 */
public final class DirectoryNameTruncator {
    private static final int BYTES_MAX = 255;

    private DirectoryNameTruncator() {}

    /** Joins the two parts, truncating the topic if necessary. An already truncated topic gives the same result. */
    public static String of(String topic, String rest) {
        int room = Math.max(0, BYTES_MAX - rest.length());
        return topic.substring(0, Math.min(topic.length(), room)) + rest;
    }
}
