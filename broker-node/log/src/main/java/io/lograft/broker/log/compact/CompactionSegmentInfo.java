package io.lograft.broker.log.compact;

/**
 * The properties of a closed segment that compaction planning needs.
 *
 * @param maxTimestampMs the greatest timestamp of its records, -1 if they have none
 * @param firstTimestampMs the timestamp of its first batch, -1 if it has none
 */
public record CompactionSegmentInfo(
        long baseOffset, long nextOffset, long sizeBytes, long maxTimestampMs, long firstTimestampMs) {}
