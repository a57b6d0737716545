package io.lograft.broker.replica;

import io.lograft.model.ErrorCode;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;

/**
 * Advances a leader's log start offset, never beyond the high watermark. It holds delete-records requests until every
 * replica that may lead next has stored the new offset. Owned by: partition loop.
 */
final class LeaderLogStartAdvancer {

    private record Pending(long requestId, long logStartOffset, long deadlineMs) {}

    private final ReadOnlyReplicaLog log;
    private final HighWatermark highWatermark;
    private final int leaderEpoch;
    private final int pendingMax;
    private final List<Pending> waiting = new ArrayList<>();
    /**
     * The log start that is decided, although this log may not be able to take it yet. A request or an earlier leader
     * has set it.
     */
    private long decided;

    LeaderLogStartAdvancer(ReadOnlyReplicaLog log, HighWatermark highWatermark, int leaderEpoch, int pendingMax) {
        this.log = log;
        this.highWatermark = highWatermark;
        this.leaderEpoch = leaderEpoch;
        this.pendingMax = pendingMax;
    }

    /** Retention has found that the log may start here. */
    void retentionDue(ReplicaEvent.RetentionDue event, List<ReplicaEffect> effects) {
        advance(event.logStartOffset(), effects);
    }

    /** Records the log start of a follower whose log matches this one. */
    void inherit(long logStartOffset) {
        decided = Math.max(decided, logStartOffset);
    }

    /** Advances the log start as far towards the decided one as the log allows. */
    void advanceToDecided(List<ReplicaEffect> effects) {
        advance(decided, effects);
    }

    private void advance(long wanted, List<ReplicaEffect> effects) {
        long target = Math.min(wanted, highWatermark.logStartMax(log));
        if (target > log.logStartOffset()) {
            effects.add(new ReplicaEffect.AdvanceLogStart(target));
        }
    }

    /**
     * Deletes the records below an offset, and completes the request later.
     *
     * @param isEndKnown false if the high watermark may still be below the committed end
     */
    void requested(ReplicaEvent.DeletionRequested event, boolean isEndKnown, List<ReplicaEffect> effects) {
        long committed = highWatermark.offset();
        boolean isAll = event.beforeOffset() == ReplicaEvent.DeletionRequested.UP_TO_HIGH_WATERMARK;
        long target = isAll ? committed : event.beforeOffset();
        if ((isAll || target > committed) && !isEndKnown) {
            refuse(
                    event.requestId(),
                    ErrorCode.OFFSET_NOT_AVAILABLE,
                    "leader epoch " + leaderEpoch + " has just begun; records are committed at least up to "
                            + committed,
                    effects);
        } else if (target < 0 || target > committed) {
            refuse(
                    event.requestId(),
                    ErrorCode.OFFSET_OUT_OF_RANGE,
                    "records below " + target + " cannot be deleted, the log goes from " + log.logStartOffset()
                            + " to the high watermark " + committed,
                    effects);
        } else if (waiting.size() >= pendingMax) {
            refuse(
                    event.requestId(),
                    ErrorCode.BUSY,
                    pendingMax + " deletions are already waiting for the ISR",
                    effects);
        } else {
            waiting.add(new Pending(event.requestId(), target, event.deadlineMs()));
            decided = Math.max(decided, target);
            advance(target, effects);
        }
    }

    boolean isAwaited() {
        return !waiting.isEmpty();
    }

    /** Completes the requests up to a log start that every possible next leader has stored. */
    void recorded(long logStartOffset, List<ReplicaEffect> effects) {
        for (Iterator<Pending> i = waiting.iterator(); i.hasNext(); ) {
            Pending pending = i.next();
            if (pending.logStartOffset <= logStartOffset) {
                i.remove();
                effects.add(new ReplicaEffect.CompleteDeletion(
                        pending.requestId, ErrorCode.NONE, "", log.logStartOffset()));
            }
        }
    }

    /** Fails the requests that have timed out. Their local deletions are not undone. */
    void expire(long nowMs, List<ReplicaEffect> effects) {
        for (Iterator<Pending> i = waiting.iterator(); i.hasNext(); ) {
            Pending pending = i.next();
            if (pending.deadlineMs <= nowMs) {
                i.remove();
                refuse(
                        pending.requestId,
                        ErrorCode.REQUEST_TIMED_OUT,
                        "the log starts at " + log.logStartOffset()
                                + " here, but not every replica of the ISR has recorded that in time",
                        effects);
            }
        }
    }

    /** Fails all waiting requests when the leadership ends, since the next leader may not know of the deletions. */
    void depose(List<ReplicaEffect> effects) {
        for (Pending pending : waiting) {
            refuse(
                    pending.requestId,
                    ErrorCode.OUTCOME_UNKNOWN,
                    "leader epoch " + leaderEpoch + " ended before every replica had recorded the log start "
                            + pending.logStartOffset,
                    effects);
        }
        waiting.clear();
    }

    /** Returns the earliest deadline of the waiting requests, or Long.MAX_VALUE if there are none. */
    long earliestDeadlineMs() {
        long earliest = Long.MAX_VALUE;
        for (Pending pending : waiting) {
            earliest = Math.min(earliest, pending.deadlineMs);
        }
        return earliest;
    }

    private static void refuse(long requestId, ErrorCode code, String message, List<ReplicaEffect> effects) {
        effects.add(new ReplicaEffect.CompleteDeletion(requestId, code, message, -1));
    }
}
