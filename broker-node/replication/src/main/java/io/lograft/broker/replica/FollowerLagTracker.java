package io.lograft.broker.replica;

import io.lograft.broker.invariant.Check;

/**
 * Tracks when a follower was last caught up with its leader, which decides when it leaves the ISR.
 *
 * <p>Under constant writes a healthy follower may never be at the leader's log end. So the leader takes its log end as a
 * target. A follower that reaches the target was caught up as of the time at which the target was set.
 *
 * <p>Owned by: partition loop.
 */
final class FollowerLagTracker {
    private static final long NO_TARGET = Long.MAX_VALUE;

    /** True while the follower is connected, and has the leader's whole log. */
    private boolean isCaughtUp;

    private long lastCaughtUpMs;
    private long disconnectedSinceMs;

    /** The leader's log end offset at {@link #targetSetMs}. A session starts without a target. */
    private long targetOffset = NO_TARGET;

    private long targetSetMs;

    FollowerLagTracker(long nowMs) {
        lastCaughtUpMs = nowMs;
        disconnectedSinceMs = nowMs;
    }

    /** Compares a newly acknowledged offset with the leader's log end. */
    void acknowledged(long offset, long leaderEndOffset, long nowMs) {
        isCaughtUp = offset >= leaderEndOffset;
        if (isCaughtUp) {
            lastCaughtUpMs = nowMs;
        } else if (offset >= targetOffset) {
            lastCaughtUpMs = Math.max(lastCaughtUpMs, targetSetMs);
            setTarget(leaderEndOffset, nowMs);
        } else if (targetOffset == NO_TARGET) {
            setTarget(leaderEndOffset, nowMs);
        }
    }

    /** Starts the lag of a caught-up follower before an append. The log's first record starts that of any follower. */
    void leaderAppends(long leaderEndOffset, long nowMs) {
        if (leaderEndOffset == 0) {
            lastCaughtUpMs = nowMs;
            disconnectedSinceMs = nowMs;
        }
        if (isCaughtUp) {
            fallBehind(nowMs);
            setTarget(leaderEndOffset, nowMs);
        }
    }

    /**
     * Gives a new member of the ISR the full lag time. It has all committed records, but may last have been at the log
     * end long ago.
     */
    void joinedIsr(long nowMs) {
        lastCaughtUpMs = Math.max(lastCaughtUpMs, nowMs);
    }

    void disconnected(long nowMs) {
        disconnectedSinceMs = nowMs;
        targetOffset = NO_TARGET;
        if (isCaughtUp) {
            fallBehind(nowMs);
        }
    }

    long catchUpDeadlineMs(ReplicaSettings settings) {
        return isCaughtUp ? Long.MAX_VALUE : lastCaughtUpMs + settings.lagTimeMaxMs();
    }

    long reconnectDeadlineMs(ReplicaSettings settings) {
        Check.that(!isCaughtUp, "a disconnected follower counts as caught up");
        return disconnectedSinceMs + settings.streamlessTimeMaxMs();
    }

    private void fallBehind(long nowMs) {
        isCaughtUp = false;
        lastCaughtUpMs = nowMs;
    }

    private void setTarget(long leaderEndOffset, long nowMs) {
        targetOffset = leaderEndOffset;
        targetSetMs = nowMs;
    }
}
