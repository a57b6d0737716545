package io.lograft.broker.log.config;

import io.lograft.metadata.setting.RetentionSettingTable;
import io.lograft.model.Deletion;
import io.lograft.model.DeletionGate;
import io.lograft.model.DeletionHold;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * A log's cleanup policy: whether and when old records are deleted or compacted. If both are off, all records are kept.
 *
 * @param deletes true if old segments are deleted ({@code cleanup.policy} contains "delete")
 * @param compacts true if only the last record of each key is kept ({@code cleanup.policy} contains "compact")
 * @param retention the limits that apply now
 * @param configuredRetention the limits of the settings, which a backup saves. They differ while a mirror suspends them
 * @param gate what the metadata holds back, such as everything while deletions are paused. The policy still decides what
 *     clients may do
 */
public record CleanupConfig(
        boolean deletes,
        boolean compacts,
        RetentionConfig retention,
        CompactionConfig compaction,
        MirrorHoldConfig hold,
        DeletionGate gate,
        RetentionConfig configuredRetention) {

    /** The documented defaults: records are deleted after 7 days. */
    public static final CleanupConfig DEFAULTS =
            CleanupConfig.withoutHolds(true, false, RetentionConfig.DEFAULTS, CompactionConfig.DEFAULTS);

    /** Creates a policy that holds no record. */
    public static CleanupConfig withoutHolds(
            boolean deletes, boolean compacts, RetentionConfig retention, CompactionConfig compaction) {
        return new CleanupConfig(
                deletes, compacts, retention, compaction, MirrorHoldConfig.NONE, DeletionGate.OPEN, retention);
    }

    public CleanupConfig with(MirrorHoldConfig other) {
        return new CleanupConfig(deletes, compacts, retention, compaction, other, gate, configuredRetention);
    }

    public CleanupConfig heldBy(DeletionHold.Reason reason) {
        return new CleanupConfig(
                deletes, compacts, retention, compaction, hold, gate.with(reason), configuredRetention);
    }

    public CleanupConfig heldBy(DeletionGate other) {
        return new CleanupConfig(deletes, compacts, retention, compaction, hold, gate.and(other), configuredRetention);
    }

    /** Returns this policy for a log whose start follows that of a mirror's source instead. */
    public CleanupConfig withRetentionSuspended() {
        return new CleanupConfig(
                deletes, compacts, new RetentionConfig(-1, -1), compaction, hold, gate, configuredRetention);
    }

    public boolean allows(Deletion deletion) {
        return gate.allows(deletion);
    }

    /**
     * Returns the latest delete horizon that compaction may treat as passed. A group that a restore rewinds must see the
     * tombstones after its offset again.
     */
    public long passedHorizonMs(long wallMs) {
        RestoreHoldConfig restore = compaction.restoreHold();
        DeletionGate now = restore.keepsUnread(wallMs) ? gate.with(DeletionHold.Reason.UNREAD) : gate;
        return now.allows(Deletion.TOMBSTONES) ? wallMs - restore.holdMs() : Long.MIN_VALUE;
    }

    /** Returns true if retention deletes records now. */
    public boolean expiresRecords() {
        return deletes && allows(Deletion.BY_AGE);
    }

    CleanupConfig withLayer(Map<String, String> layer) {
        Optional<Set<String>> policy = RetentionSettingTable.CLEANUP_POLICY.ofTopic(layer);
        RetentionConfig limits = new RetentionConfig(
                RetentionSettingTable.RETENTION_MS.ofTopic(layer).orElse(retention.ms()),
                RetentionSettingTable.RETENTION_BYTES.ofTopic(layer).orElse(retention.bytes()));
        return new CleanupConfig(
                policy.map(words -> words.contains(RetentionSettingTable.DELETE))
                        .orElse(deletes),
                policy.map(words -> words.contains(RetentionSettingTable.COMPACT))
                        .orElse(compacts),
                limits,
                compaction.withLayer(layer),
                hold,
                gate,
                limits);
    }
}
