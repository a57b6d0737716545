package io.lograft.broker.log.state;

/** The offset range, size and greatest timestamp of a log segment. */
public record SegmentInfo(long baseOffset, long nextOffset, long sizeBytes, long maxTimestampMs) {}
