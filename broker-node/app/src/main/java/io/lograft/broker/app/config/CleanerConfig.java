package io.lograft.broker.app.config;

import java.time.Duration;

/**
 * Limits of memory and bandwidth for compaction.
 *
 * @param mapBytesMax memory for the newest offset of each key ({@code log.cleaner.dedupe.buffer.size})
 * @param bufferBytes size of the write buffer ({@code log.cleaner.io.buffer.size})
 * @param bytesPerSecondMax limit of reads and writes together ({@code log.cleaner.io.max.bytes.per.second})
 * @param backoff how long to wait once nothing is due ({@code log.cleaner.backoff.ms})
 */
public record CleanerConfig(
        boolean isEnabled, long mapBytesMax, int bufferBytes, long bytesPerSecondMax, Duration backoff) {}
