package io.lograft.broker.concurrent;

/**
 * The time before something is deleted for good, which no jump of a clock shortens. The clocks of all brokers may jump
 * together, so what is left of the period runs on this broker's monotonic clock. Immutable.
 *
 * @param sinceWallMs when the period began, by the time of day
 * @param endMs by the monotonic clock
 */
public record GracePeriod(long lengthMs, long sinceWallMs, long endMs) {
    /**
     * A broker cannot tell how much has passed before it started, as the time of day may have jumped meanwhile. So it
     * waits at least this long itself. If it waited for the whole period, regular restarts would never let one end.
     */
    static final long WATCHED_MS_MIN = 12 * 3_600_000L;

    /** A period that this broker learns of now. */
    public static GracePeriod seen(long lengthMs, long sinceWallMs, Clock clock) {
        long passedMs = Math.clamp(clock.wallMs() - sinceWallMs, 0, lengthMs);
        long leftMs = Math.max(lengthMs - passedMs, Math.min(lengthMs, WATCHED_MS_MIN));
        long nowMs = clock.nowMs();
        return new GracePeriod(lengthMs, sinceWallMs, nowMs + Math.min(leftMs, Long.MAX_VALUE - Math.max(0, nowMs)));
    }

    /** True once both clocks say so. */
    public boolean isOver(Clock clock) {
        return clock.nowMs() >= endMs && clock.wallMs() - sinceWallMs >= lengthMs;
    }
}
