package io.lograft.broker.log.config;

import io.lograft.metadata.setting.RetentionSettingTable;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * A log's cleanup policy: whether and when old records are deleted or compacted. If both are off, all records are kept.
 *
 * @param deletes true if old segments are deleted ({@code cleanup.policy} contains "delete")
 * @param compacts true if only the last record of each key is kept ({@code cleanup.policy} contains "compact")
 * @param isPaused true while neither may happen ({@code deletions.paused}). The policy still decides what clients may do
 */
public record CleanupConfig(
        boolean deletes,
        boolean compacts,
        RetentionConfig retention,
        CompactionConfig compaction,
        DeletionHold hold,
        boolean isPaused) {

    /** The documented defaults: records are deleted after 7 days. */
    public static final CleanupConfig DEFAULTS =
            new CleanupConfig(true, false, RetentionConfig.DEFAULTS, CompactionConfig.DEFAULTS);

    /** Creates a policy that holds no record, and is not paused. */
    public CleanupConfig(boolean deletes, boolean compacts, RetentionConfig retention, CompactionConfig compaction) {
        this(deletes, compacts, retention, compaction, DeletionHold.NONE, false);
    }

    public CleanupConfig with(DeletionHold other) {
        return new CleanupConfig(deletes, compacts, retention, compaction, other, isPaused);
    }

    public CleanupConfig paused() {
        return new CleanupConfig(deletes, compacts, retention, compaction, hold, true);
    }

    /** Returns true if retention deletes records now. */
    public boolean expiresRecords() {
        return deletes && !isPaused;
    }

    CleanupConfig withLayer(Map<String, String> layer) {
        Optional<Set<String>> policy = RetentionSettingTable.CLEANUP_POLICY.ofTopic(layer);
        return new CleanupConfig(
                policy.map(words -> words.contains(RetentionSettingTable.DELETE))
                        .orElse(deletes),
                policy.map(words -> words.contains(RetentionSettingTable.COMPACT))
                        .orElse(compacts),
                new RetentionConfig(
                        RetentionSettingTable.RETENTION_MS.ofTopic(layer).orElse(retention.ms()),
                        RetentionSettingTable.RETENTION_BYTES.ofTopic(layer).orElse(retention.bytes())),
                compaction.withLayer(layer),
                hold,
                isPaused);
    }
}
