package io.lograft.broker.log.retention;

import io.lograft.broker.log.compact.CompactionCheckpoint;
import io.lograft.broker.log.config.CleanupConfig;
import io.lograft.broker.log.config.TopicTieredStorageConfig;
import io.lograft.broker.log.state.AppendTimes;
import io.lograft.model.DeletionGate;
import io.lograft.model.DeletionHold;
import java.util.List;

/**
 * A snapshot of a leader's local log and its settings, from which uploads to remote storage are planned.
 *
 * @param stableOffset the last stable offset, below which records may be uploaded
 * @param segments the segments, oldest first; at least one
 * @param compactionReach compaction may have removed any record whose key has a newer record below this offset
 * @param wantedStartOffset the log start offset that clients have requested by deleting records, and are waiting for
 * @param isClockSound false if the broker's clock cannot be trusted, so that nothing may be deleted by age
 * @param heldFrom retention keeps the records from this offset on, because a mirror or a queue may still need them
 * @param restoreHoldMs how long deleted records may stay in remote storage for a restore point
 * @param restorePoint what the newest point needs. It has unread records only in the day after a restore
 */
public record LogSnapshotForUpload(
        long startOffset,
        long stableOffset,
        long highWatermark,
        List<SegmentRetentionInfo> segments,
        CompactionCheckpoint compaction,
        long compactionReach,
        long wantedStartOffset,
        CleanupConfig cleanup,
        TopicTieredStorageConfig tier,
        boolean isClockSound,
        long heldFrom,
        AppendTimes appendTimes,
        long segmentMs,
        long restoreHoldMs,
        RestorePointNeeds restorePoint) {

    /** Returns the holds that do not wait for retention to become due. */
    public DeletionGate immediateHolds() {
        return cleanup.gate().with(DeletionHold.Reason.UNREAD, restorePoint.unreadFrom(), 0);
    }

    /** Returns all holds on retention. A mirror delays the same deletions as a queue, so one hold stands for both. */
    public DeletionGate gate() {
        return immediateHolds().with(DeletionHold.Reason.QUEUE, heldFrom, 0);
    }

    public long sizeBytes() {
        return segments.stream().mapToLong(SegmentRetentionInfo::sizeBytes).sum();
    }

    /** About how many bytes may be uploaded from an offset on, if the records of a segment are of one size. */
    public long stableBytesFrom(long offset) {
        double bytes = 0;
        for (SegmentRetentionInfo segment : segments) {
            long count = Math.min(segment.nextOffset(), stableOffset) - Math.max(segment.baseOffset(), offset);
            if (count > 0) {
                bytes += (double) segment.sizeBytes() * count / (double) (segment.nextOffset() - segment.baseOffset());
            }
        }
        return (long) bytes;
    }

    /** Compaction has applied every tombstone below this offset, so an upload from now on needs none of them. */
    public long tombstonesAppliedBelow() {
        return Math.max(compaction.tombstonesGoneBelow(), compaction.cleanedTo());
    }
}
