package io.lograft.broker.mirror;

import io.lograft.record.RecordBatch;
import java.util.List;

/**
 * Tracks how far a mirrored partition is behind the partition that it copies from another cluster (the source). The lag
 * is the time since the copy was last caught up. Measured this way, the lag also grows while the source is unreachable,
 * and does not depend on the clocks of the source or of the producers. Does no I/O.
 */
public final class MirrorLagTracker {
    private static final long NONE = -1;

    private long sourceEndOffset = NONE;
    private long completeAtMs;
    private long inheritedMs;
    private boolean wasEverComplete;

    /** An end of the source that the copy has yet to reach, and when it was seen. */
    private long goalOffset = NONE;

    private long goalSeenMs;
    private long newestRecordWallMs = NONE;

    MirrorLagTracker(long nowMs) {
        completeAtMs = nowMs;
        inheritedMs = nowMs;
    }

    /** Records when an earlier leader was last caught up. */
    void inherit(long atMs) {
        inheritedMs = Math.min(inheritedMs, atMs);
    }

    /** Returns the time since the copy was last caught up, under this leader or an earlier one. */
    public long incompleteMillis(long nowMs) {
        return nowMs - (wasEverComplete ? completeAtMs : inheritedMs);
    }

    void sourceEndsAt(long offset, long committedOffset, long nowMs) {
        sourceEndOffset = offset;
        if (goalOffset == NONE) {
            goalOffset = offset;
            goalSeenMs = nowMs;
        }
        committed(committedOffset);
    }

    void committed(long offset) {
        if (goalOffset != NONE && offset >= goalOffset) {
            completeAtMs = goalSeenMs;
            wasEverComplete = true;
            goalOffset = NONE;
        }
    }

    void copied(List<RecordBatch> batches) {
        if (!batches.isEmpty()) {
            newestRecordWallMs = batches.getLast().header().maxTimestampMs();
        }
    }

    /** The source's high watermark when it last answered; -1 if it never did. */
    public long sourceEndOffset() {
        return sourceEndOffset;
    }

    /** Returns the time since the copy was last caught up, or since this leadership began. */
    long watchedMillis(long nowMs) {
        return nowMs - completeAtMs;
    }

    /** Returns the lag. Until the first backlog is worked off, its age is taken from the records' timestamps. */
    public long millis(long nowMs, long wallMs) {
        boolean isInBacklog = !wasEverComplete && goalOffset != NONE && newestRecordWallMs > 0;
        return Math.max(watchedMillis(nowMs), isInBacklog ? wallMs - newestRecordWallMs : 0);
    }
}
