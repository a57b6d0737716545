package io.lograft.broker.log.io;

/**
 * Names of directories that are made of a topic's name and something behind it. File systems take 255 bytes, of which a
 * topic's name may have 249, so the topic's part is cut where both do not fit. The suffix tells one directory from
 * another. Names are ASCII.
 */
public final class FittedName {
    private static final int BYTES_MAX = 255;

    private FittedName() {}

    /**
     * Both together, with as much of the first as there is room for; the same again for a first part that is cut
     * already.
     */
    public static String of(String topic, String rest) {
        int room = Math.max(0, BYTES_MAX - rest.length());
        return topic.substring(0, Math.min(topic.length(), room)) + rest;
    }
}
