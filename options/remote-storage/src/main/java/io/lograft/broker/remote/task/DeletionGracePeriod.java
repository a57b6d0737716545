package io.lograft.broker.remote.task;

import io.lograft.broker.concurrent.Clock;

/**
 * The waiting time before data is deleted permanently. A jump of the wall clock must not shorten the wait, even if the
 * clocks of all brokers jump together. So the remaining time must also pass on this broker's monotonic clock.
 * Immutable.
 *
 * @param sinceWallMs the wall-clock time at which the period began
 * @param endMs the end of the period, by the monotonic clock
 */
public record DeletionGracePeriod(long lengthMs, long sinceWallMs, long endMs) {
    /**
     * A broker cannot tell how much has passed before it started, as the time of day may have jumped meanwhile. So it
     * waits at least this long itself. If it waited for the whole period, regular restarts would never let one end.
     */
    static final long LOCAL_WAIT_MS_MIN = 12 * 3_600_000L;

    /** A period that this broker learns of now. */
    public static DeletionGracePeriod seen(long lengthMs, long sinceWallMs, Clock clock) {
        long passedMs = Math.clamp(clock.wallMs() - sinceWallMs, 0, lengthMs);
        long leftMs = Math.max(lengthMs - passedMs, Math.min(lengthMs, LOCAL_WAIT_MS_MIN));
        long nowMs = clock.nowMs();
        return new DeletionGracePeriod(
                lengthMs, sinceWallMs, nowMs + Math.min(leftMs, Long.MAX_VALUE - Math.max(0, nowMs)));
    }

    /** Returns whether the period has passed by both the monotonic and the wall clock. */
    public boolean isOver(Clock clock) {
        return clock.nowMs() >= endMs && clock.wallMs() - sinceWallMs >= lengthMs;
    }
}
