package io.lograft.broker.log.retention;

/**
 * The offsets, size and timestamps of a log segment, from which retention decides whether to delete it.
 *
 * @param nextOffset offset after its last record
 * @param sizeBytes the size of its {@code .log} file
 * @param maxTimestampMs the greatest timestamp of its records, negative where it has none
 * @param lastAppendMs when it was written to last, by the clock of the broker
 */
public record SegmentRetentionInfo(
        long baseOffset, long nextOffset, long sizeBytes, long maxTimestampMs, long lastAppendMs) {}
