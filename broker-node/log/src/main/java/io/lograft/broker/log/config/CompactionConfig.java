package io.lograft.broker.log.config;

import io.lograft.metadata.setting.RetentionSettingTable;
import java.time.Duration;
import java.util.Map;

/**
 * A log's compaction settings: when compaction runs, and how long records and tombstones are safe from it.
 *
 * @param dirtyRatioMin part of the log, in bytes, that has to be new since the last compaction
 *     ({@code min.cleanable.dirty.ratio})
 * @param lagMinMs records younger than this are not compacted ({@code min.compaction.lag.ms})
 * @param lagMaxMs once a record is this old it is compacted whatever the ratio ({@code max.compaction.lag.ms})
 * @param tombstoneMs how long a tombstone stays once it is the last record of its key ({@code delete.retention.ms})
 * @param isOfCoordinator true if a coordinator reads the whole log when it takes over, so that it is compacted early
 * @param restoreHold by how much restores delay the removal of tombstones
 */
public record CompactionConfig(
        double dirtyRatioMin,
        long lagMinMs,
        long lagMaxMs,
        long tombstoneMs,
        boolean isOfCoordinator,
        RestoreHoldConfig restoreHold) {
    /** The documented defaults. */
    public static final CompactionConfig DEFAULTS = CompactionConfig.ofUserTopic(
            0.5, 0, Long.MAX_VALUE, Duration.ofDays(1).toMillis());

    public CompactionConfig {
        RetentionSettingTable.CLEANER_RATIO.require(dirtyRatioMin);
        RetentionSettingTable.CLEANER_LAG_MIN.require(lagMinMs);
        RetentionSettingTable.CLEANER_LAG_MAX.require(lagMaxMs);
        RetentionSettingTable.CLEANER_TOMBSTONES.require(tombstoneMs);
    }

    /** Creates the settings of a user's topic. */
    public static CompactionConfig ofUserTopic(double dirtyRatioMin, long lagMinMs, long lagMaxMs, long tombstoneMs) {
        return new CompactionConfig(dirtyRatioMin, lagMinMs, lagMaxMs, tombstoneMs, false, RestoreHoldConfig.NONE);
    }

    CompactionConfig withLayer(Map<String, String> layer) {
        return new CompactionConfig(
                RetentionSettingTable.CLEANER_RATIO.ofTopic(layer).orElse(dirtyRatioMin),
                RetentionSettingTable.CLEANER_LAG_MIN.ofTopic(layer).orElse(lagMinMs),
                RetentionSettingTable.CLEANER_LAG_MAX.ofTopic(layer).orElse(lagMaxMs),
                RetentionSettingTable.CLEANER_TOMBSTONES.ofTopic(layer).orElse(tombstoneMs),
                isOfCoordinator,
                restoreHold);
    }

    /** Returns these settings for a log that may be a coordinator's, and whose records restore points may hold. */
    public CompactionConfig withRole(boolean ofCoordinator, RestoreHoldConfig hold) {
        return new CompactionConfig(dirtyRatioMin, lagMinMs, lagMaxMs, tombstoneMs, ofCoordinator, hold);
    }
}
