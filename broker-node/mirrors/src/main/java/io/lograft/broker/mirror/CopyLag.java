package io.lograft.broker.mirror;

import io.lograft.record.RecordBatch;
import java.util.List;

/**
 * How far a copy is behind. The lag in time is the time since the copy last had everything that the source had. So it
 * also grows while the source does not answer, and it needs neither the source's clock nor the producers'. Pure.
 */
public final class CopyLag {
    private static final long NONE = -1;

    private long sourceEndOffset = NONE;
    private long completeAtMs;
    private long inheritedMs;
    private boolean wasEverComplete;

    /** An end of the source that the copy has yet to reach, and when it was seen. */
    private long goalOffset = NONE;

    private long goalSeenMs;
    private long newestRecordWallMs = NONE;

    CopyLag(long nowMs) {
        completeAtMs = nowMs;
        inheritedMs = nowMs;
    }

    /** An earlier leadership has last had everything at this time. */
    void inherit(long atMs) {
        inheritedMs = Math.min(inheritedMs, atMs);
    }

    /** The time since the copy last had everything, under this leadership or an earlier one. */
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

    /** The time since the copy last had everything, or since this leadership began. */
    long watchedMillis(long nowMs) {
        return nowMs - completeAtMs;
    }

    /** Until a backlog is worked off for the first time, only the timestamp of its records tells how old it is. */
    public long millis(long nowMs, long wallMs) {
        boolean isInBacklog = !wasEverComplete && goalOffset != NONE && newestRecordWallMs > 0;
        return Math.max(watchedMillis(nowMs), isInBacklog ? wallMs - newestRecordWallMs : 0);
    }
}
