package io.lograft.broker.log;

/**
 * The offset below which a log's records and side files are on the disk, with the log's count of truncations at that
 * time. A truncation before the point is written lowers it.
 */
public record RecoveryPoint(long offset, long truncations) {}
