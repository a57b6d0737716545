package io.lograft.broker.queue.service;

import io.lograft.metadata.setting.ProducedRecordSettingTable;
import io.lograft.metadata.setting.QueueSettingTable;
import io.lograft.metadata.setting.RemoteStorageSettingTable;
import io.lograft.metadata.setting.RetentionSettingTable;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Derives the settings that a dead-letter topic needs (retention, message size, remote storage) to keep records as long
 * and as safely as the queue's source topics do. Pure.
 */
public final class DeadLetterTopicConfigRules {
    /** A restored queue starts behind its dead records, so their letters should reach the bucket before that start does. */
    private static final long UPLOAD_INTERVAL_MS_MAX = 10_000;

    private static final String FOR_EVER = "-1";
    private static final String RETENTION_MS = RetentionSettingTable.RETENTION_MS.topicKey();
    private static final String RETENTION_BYTES = RetentionSettingTable.RETENTION_BYTES.topicKey();
    private static final String CLEANUP = RetentionSettingTable.CLEANUP_POLICY.topicKey();
    private static final String REMOTE = RemoteStorageSettingTable.REMOTE_STORAGE.topicKey();
    private static final String UPLOAD_INTERVAL = RemoteStorageSettingTable.REMOTE_UPLOAD_INTERVAL.topicKey();
    private static final String SIZE = ProducedRecordSettingTable.MESSAGE_BYTES_MAX.topicKey();

    /** What every topic gets that the broker creates. Without a policy of its own, a later default could compact it. */
    static final Map<String, String> FIXED =
            Map.of(QueueSettingTable.TAKES_DEAD_LETTERS.topicKey(), "true", CLEANUP, "delete");

    private DeadLetterTopicConfigRules() {}

    /** The refusal of a queue that would read its dead-letter topic. */
    public static String loopError(String topic) {
        return "a queue cannot read its own dead-letter topic '" + topic + "'";
    }

    /**
     * Returns the settings to change on a dead-letter topic that the broker manages. No guarantee is ever weakened. The
     * size limit is set to the maximum, because a dead letter is larger than its record, which may have been compressed
     * together with others.
     *
     * @param letters all settings of the dead-letter topic, with the defaults
     * @param sources all settings of each of the queue's topics
     */
    static SortedMap<String, String> changes(Map<String, String> letters, List<Map<String, String>> sources) {
        SortedMap<String, String> changes = requiredChanges(letters, sources);
        if (number(letters, SIZE) < ProducedRecordSettingTable.BATCH_BYTES_LIMIT) {
            changes.put(SIZE, Integer.toString(ProducedRecordSettingTable.BATCH_BYTES_LIMIT));
        }
        // One partition takes the letters of many, so no limit by size is known to be enough.
        if (number(letters, RETENTION_BYTES) != Long.MAX_VALUE) {
            changes.put(RETENTION_BYTES, FOR_EVER);
        }
        sources.stream()
                .filter(DeadLetterTopicConfigRules::isUploaded)
                .mapToLong(source -> Math.min(UPLOAD_INTERVAL_MS_MAX, number(source, UPLOAD_INTERVAL)))
                .filter(intervalMs -> intervalMs < number(letters, UPLOAD_INTERVAL))
                .min()
                .ifPresent(intervalMs -> changes.put(UPLOAD_INTERVAL, Long.toString(intervalMs)));
        return changes;
    }

    /** Returns the settings without which a dead letter may not fit, or may be deleted before its original. */
    static SortedMap<String, String> requiredChanges(Map<String, String> letters, List<Map<String, String>> sources) {
        SortedMap<String, String> needed = new TreeMap<>();
        if (letters.getOrDefault(CLEANUP, "").contains(RetentionSettingTable.COMPACT)) {
            needed.put(CLEANUP, "delete");
        }
        for (String key : List.of(RETENTION_MS, RETENTION_BYTES)) {
            long longest = sources.stream()
                    .mapToLong(source -> limit(source, key))
                    .max()
                    .orElse(0);
            if ((needed.containsKey(CLEANUP) ? number(letters, key) : limit(letters, key)) < longest) {
                needed.put(key, longest == Long.MAX_VALUE ? FOR_EVER : Long.toString(longest));
            }
        }
        if (sources.stream().anyMatch(source -> number(source, SIZE) > number(letters, SIZE))) {
            needed.put(SIZE, Integer.toString(ProducedRecordSettingTable.BATCH_BYTES_LIMIT));
        }
        if (!isUploaded(letters) && sources.stream().anyMatch(DeadLetterTopicConfigRules::isUploaded)) {
            needed.put(REMOTE, "true");
        }
        return needed;
    }

    private static boolean isUploaded(Map<String, String> topic) {
        return Boolean.parseBoolean(topic.get(REMOTE));
    }

    private static long limit(Map<String, String> topic, String key) {
        return topic.getOrDefault(CLEANUP, "").contains("delete") ? number(topic, key) : Long.MAX_VALUE;
    }

    /** Long.MAX_VALUE for no limit. */
    private static long number(Map<String, String> topic, String key) {
        long value = Long.parseLong(topic.getOrDefault(key, FOR_EVER));
        return value < 0 ? Long.MAX_VALUE : value;
    }
}
