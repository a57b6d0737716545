package io.lograft.broker.group;

import io.lograft.model.PartitionId;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A group's committed offset for one partition.
 *
 * @param offset the offset of the next record to read. Kafka's clients commit a negative one to give up their position
 * @param leaderEpoch the leader epoch of the last record read, or -1 if unknown, or {@link #MIRRORED}
 * @param metadata any text from the client
 * @param retentionMs how long after the commit the offset may expire; 0 for {@code offsets.retention.minutes}
 * @param knownEpoch the partition's leader epoch as the coordinator knew it at the commit, or -1 if not stored. It
 *     shows whether the offset predates a restore of its topic
 */
public record CommittedOffset(
        long offset, int leaderEpoch, String metadata, long committedAtMs, long retentionMs, int knownEpoch) {
    /** The leader epoch with which a mirror commits, so that it can tell its offsets from those of consumers. */
    public static final int MIRRORED = -2;

    /** In a commit, it is stored as {@link #MIRRORED}, but is ignored if the group has an offset that is not a mirror's. */
    public static final int MIRRORED_UNLESS_OWN = -3;

    /** Returns the leader epoch as clients see it. */
    public int shownLeaderEpoch() {
        return leaderEpoch == MIRRORED ? -1 : leaderEpoch;
    }

    /** Returns a copy that is capped at this end offset, and counts as committed in this leader epoch. */
    CommittedOffset upTo(long endOffset, int epoch) {
        return offset > endOffset
                ? new CommittedOffset(endOffset, -1, metadata, committedAtMs, retentionMs, epoch)
                : new CommittedOffset(offset, leaderEpoch, metadata, committedAtMs, retentionMs, epoch);
    }

    /** Returns a copy whose retention time begins at this wall-clock time. */
    CommittedOffset renewedAt(long wallMs) {
        return new CommittedOffset(offset, leaderEpoch, metadata, wallMs, retentionMs, knownEpoch);
    }

    /** Leaves out the negative offsets, which only Kafka's protocol shows. */
    public static SortedMap<PartitionId, CommittedOffset> positions(SortedMap<PartitionId, CommittedOffset> offsets) {
        SortedMap<PartitionId, CommittedOffset> positions = new TreeMap<>(offsets);
        positions.values().removeIf(committed -> committed.offset() < 0);
        return positions;
    }
}
