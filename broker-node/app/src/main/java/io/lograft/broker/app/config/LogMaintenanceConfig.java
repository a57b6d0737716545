package io.lograft.broker.app.config;

import io.lograft.broker.host.scrub.ScrubConfig;
import java.time.Duration;

/**
 * The broker's configuration of background work on logs: retention, compaction, moves between directories, and the
 * scrub, which checks stored data for damage.
 *
 * @param retentionCheckInterval how often the broker checks for expired segments
 * @param cleaner the limits of compaction
 * @param moveBytesPerSecond how fast a replica is copied from one directory to another
 * @param unclaimedRetention how long a log is kept that the metadata merely lacks
 */
public record LogMaintenanceConfig(
        Duration retentionCheckInterval,
        CleanerConfig cleaner,
        long moveBytesPerSecond,
        ScrubConfig scrub,
        Duration unclaimedRetention) {}
