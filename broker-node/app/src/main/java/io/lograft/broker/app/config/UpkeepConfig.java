package io.lograft.broker.app.config;

import io.lograft.broker.host.scrub.ScrubConfig;
import java.time.Duration;

/**
 * The settings for background work on logs.
 *
 * @param retentionCheckInterval how often it is looked for segments that have been kept for long enough
 * @param cleaner the limits of compaction
 * @param moveBytesPerSecond how fast a replica is copied from one directory to another
 */
public record UpkeepConfig(
        Duration retentionCheckInterval, CleanerConfig cleaner, long moveBytesPerSecond, ScrubConfig scrub) {}
