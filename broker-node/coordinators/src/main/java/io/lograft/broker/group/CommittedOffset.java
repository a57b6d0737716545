package io.lograft.broker.group;

import io.lograft.model.PartitionId;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * How far a group got in a partition.
 *
 * @param offset of the next record to read. Kafka's clients commit a negative one to give up their position
 * @param leaderEpoch of the last record read, -1 where it is not known
 * @param metadata any text of the client
 * @param retentionMs how long after the commit the offset may expire; 0 for {@code offsets.retention.minutes}
 * @param knownEpoch the partition's leader epoch as the coordinator knew it at the commit, -1 if that was not stored. It
 *     tells whether the offset is older than a restore of its topic
 */
public record CommittedOffset(
        long offset, int leaderEpoch, String metadata, long committedAtMs, long retentionMs, int knownEpoch) {
    public CommittedOffset(long offset, int leaderEpoch, String metadata, long committedAtMs, long retentionMs) {
        this(offset, leaderEpoch, metadata, committedAtMs, retentionMs, -1);
    }

    public CommittedOffset(long offset, int leaderEpoch, String metadata, long committedAtMs) {
        this(offset, leaderEpoch, metadata, committedAtMs, 0);
    }

    /** The same commit, but not beyond an end, and as if it had been made in this leader epoch. */
    CommittedOffset upTo(long endOffset, int epoch) {
        return offset > endOffset
                ? new CommittedOffset(endOffset, -1, metadata, committedAtMs, retentionMs, epoch)
                : new CommittedOffset(offset, leaderEpoch, metadata, committedAtMs, retentionMs, epoch);
    }

    /** Leaves out the negative offsets, which only Kafka's protocol shows. */
    public static SortedMap<PartitionId, CommittedOffset> positions(SortedMap<PartitionId, CommittedOffset> offsets) {
        SortedMap<PartitionId, CommittedOffset> positions = new TreeMap<>(offsets);
        positions.values().removeIf(committed -> committed.offset() < 0);
        return positions;
    }
}
