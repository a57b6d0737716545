package io.lograft.model;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;

/**
 * Derives the name of a queue's own dead-letter topic, {@code dlq.QUEUE}. A queue's name may be longer than a topic's,
 * and have other characters. Then the topic's name ends with a hash, so that no two queues share their letters. The
 * packages for Python and Node.js derive the same names.
 */
public final class DeadLetterTopicNames {
    private static final String PREFIX = "dlq.";
    private static final int KEPT_CHARS_MAX = 200;
    private static final int HASH_BYTES = 8;

    private DeadLetterTopicNames() {}

    /** Returns the name for a new queue. A queue whose name ends like a hash gets one too, so it cannot take another's topic. */
    public static String of(String queue) {
        if (queue.matches("[a-zA-Z0-9._-]{0,245}") && !queue.matches(".*_[0-9a-f]{16}")) {
            return PREFIX + queue;
        }
        String legal = legal(queue);
        return PREFIX + legal.substring(0, Math.min(legal.length(), KEPT_CHARS_MAX)) + "_" + hash(queue);
    }

    /** Returns true for the topic of {@link #of}, and for the one without a hash that a queue got before 0.9.0. */
    public static boolean isDerived(String topic, String queue) {
        return topic.equals(of(queue)) || topic.equals(PREFIX + legal(queue));
    }

    private static String legal(String queue) {
        return queue.replaceAll("[^a-zA-Z0-9._-]", "_");
    }

    private static String hash(String queue) {
        try {
            byte[] digest = MessageDigest.getInstance("SHA-256").digest(queue.getBytes(StandardCharsets.UTF_8));
            return HexFormat.of().formatHex(digest, 0, HASH_BYTES);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JVM has SHA-256", e);
        }
    }
}
