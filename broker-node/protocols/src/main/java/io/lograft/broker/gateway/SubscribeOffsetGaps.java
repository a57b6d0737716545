package io.lograft.broker.gateway;

import io.lograft.model.TopicPartition;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Tracks the offsets after the last record of each partition of a Subscribe stream. Markers of transactions, and
 * aborted or compacted records, move the stream's position on without a record that its client could commit. If the
 * client has committed up to such a gap, the group's offset may move to the gap's end. Pure.
 */
final class SubscribeOffsetGaps {
    private static final long NONE = SubscribeStreamReader.UNKNOWN_OFFSET;

    private static final class Gap {
        /** No record lies between this offset and the stream's position. */
        long start;
        /** The offset that the client has committed last, or at which the partition began. */
        long committed;
        /** The offset that the broker has committed since. */
        long skippedTo = NONE;

        boolean hasNewRecords;

        boolean isOpenAt(long position) {
            return start != NONE && start < position && committed < position && skippedTo != position;
        }
    }

    private final Map<TopicPartition, Gap> gaps = new HashMap<>();

    /** Takes the offsets at which newly assigned partitions begin, as far as they are known. */
    void assigned(Map<TopicPartition, Long> offsets) {
        offsets.forEach((partition, offset) -> {
            Gap gap = new Gap();
            gap.start = offset;
            gap.committed = offset;
            gaps.put(partition, gap);
        });
    }

    void removed(Collection<TopicPartition> partitions) {
        partitions.forEach(gaps::remove);
    }

    /** Records that reading continues at this offset after a seek. */
    void continuesAt(TopicPartition partition, long offset) {
        Gap gap = gaps.get(partition);
        if (gap != null) {
            gap.start = offset;
            gap.hasNewRecords = true;
        }
    }

    /** Records that the record at this offset was read. Only a later commit can confirm it. */
    void read(TopicPartition partition, long offset) {
        Gap gap = gaps.get(partition);
        if (gap != null) {
            gap.start = offset + 1;
            gap.hasNewRecords = true;
            if (offset < gap.committed) {
                // After an offset reset, Transact moves the group back without telling the stream.
                gap.committed = NONE;
                gap.skippedTo = NONE;
            }
        }
    }

    /** Records a commit of the client. */
    void committed(TopicPartition partition, long offset) {
        Gap gap = gaps.get(partition);
        if (gap != null) {
            gap.committed = offset;
            gap.skippedTo = NONE;
        }
    }

    /** Returns the partitions whose gap could be skipped if the client has committed more than is known here. */
    Set<TopicPartition> awaitingCommit(Map<TopicPartition, Long> positions) {
        Set<TopicPartition> waiting = new HashSet<>();
        gaps.forEach((partition, gap) -> {
            if (gap.isOpenAt(positions.getOrDefault(partition, NONE)) && gap.committed < gap.start) {
                waiting.add(partition);
            }
        });
        return waiting;
    }

    /** Returns the partitions that have had no record or seek since the last call. */
    Set<TopicPartition> takeIdle() {
        Set<TopicPartition> idle = new HashSet<>();
        gaps.forEach((partition, gap) -> {
            if (!gap.hasNewRecords) {
                idle.add(partition);
            }
            gap.hasNewRecords = false;
        });
        return idle;
    }

    /** Returns those of the positions that the broker should commit now, and takes them for committed. */
    Map<TopicPartition, Long> takeSkippable(Map<TopicPartition, Long> positions) {
        Map<TopicPartition, Long> offsets = new HashMap<>();
        gaps.forEach((partition, gap) -> {
            long position = positions.getOrDefault(partition, NONE);
            if (gap.isOpenAt(position) && gap.committed >= gap.start) {
                gap.skippedTo = position;
                offsets.put(partition, position);
            }
        });
        return offsets;
    }

    /** Makes {@link #takeSkippable} return its offsets again. */
    void skipFailed() {
        gaps.values().forEach(gap -> gap.skippedTo = NONE);
    }

    /** Returns the client's own commit if the broker has moved it on to the group's offset, or else the group's offset. */
    long withoutSkip(TopicPartition partition, long groupOffset) {
        Gap gap = gaps.get(partition);
        return gap != null && gap.skippedTo == groupOffset ? gap.committed : groupOffset;
    }
}
