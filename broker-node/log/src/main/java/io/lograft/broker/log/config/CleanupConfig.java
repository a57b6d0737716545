package io.lograft.broker.log.config;

/**
 * Whether and when old records are deleted or compacted. With neither, all records are kept.
 *
 * @param deletes old segments are deleted (the word "delete" in {@code cleanup.policy})
 * @param compacts of records with one key only the last is kept (the word "compact" there)
 */
public record CleanupConfig(boolean deletes, boolean compacts, RetentionConfig retention, CompactionConfig compaction) {

    /** The documented defaults: records are deleted after 7 days. */
    public static final CleanupConfig DEFAULTS =
            new CleanupConfig(true, false, RetentionConfig.DEFAULTS, CompactionConfig.DEFAULTS);
}
