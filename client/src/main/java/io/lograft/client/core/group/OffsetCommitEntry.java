package io.lograft.client.core.group;

/**
 * An offset that a group commits for a partition, with its leader epoch and metadata. The SDK's internal form of
 * {@code OffsetAndMetadata}.
 *
 * @param offset of the next record to read
 * @param leaderEpoch of the last record read, -1 if not known
 * @param metadata any text of the application
 */
public record OffsetCommitEntry(long offset, int leaderEpoch, String metadata) {}
