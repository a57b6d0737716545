package io.lograft.client.core.group;

/**
 * An offset that a group commits for a partition, with its leader epoch and metadata. The SDK's internal form of
 * {@code OffsetAndMetadata}.
 *
 * @param offset of the next record to read
 * @param leaderEpoch of the last record read, -1 if not known
 * @param metadata any text of the application
 * @param isFirstRecord true if the group has committed nothing, and the coordinator has answered with the partition's
 *     first record, as it does after a failover or a restore
 */
public record OffsetCommitEntry(long offset, int leaderEpoch, String metadata, boolean isFirstRecord) {}
