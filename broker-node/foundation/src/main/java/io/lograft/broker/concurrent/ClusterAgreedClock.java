package io.lograft.broker.concurrent;

/**
 * A clock that follows the majority of brokers when the local wall clock is wrong, and knows whether time can be
 * trusted for age-based deletion.
 *
 * <p>Each heartbeat response from the controller carries the time that most brokers agree on. That time replaces the
 * local time if the two differ by more than a minute. So a wrong local clock neither stamps records with a long-past
 * time, nor treats new records as old.
 *
 * <p>After the clock jumps, nothing is deleted by age for a while, because either the old or the new time is wrong.
 * This holds even if the other brokers agree, since all clocks may have been set together. Thread-safe.
 */
public final class ClusterAgreedClock implements Clock {
    /** A larger difference between two clocks cannot be explained by delays. */
    static final long DIFFERENCE_MS_MAX = 60_000;

    /** An older report of the controller is out of date. */
    static final long SILENCE_MS_MAX = 60_000;

    /** How long a clock that jumped is not trusted. */
    static final long SETTLE_MS = 600_000;

    /** After so long, the heartbeats have told whether the other clocks jumped too, as they do when a laptop sleeps. */
    static final long COMPARISON_MS = 15_000;

    /** What the controller reports if the brokers' clocks do not agree. */
    public static final long NO_AGREEMENT = -1;

    /** The controller's last report; {@code aheadMs} is the time of day less the monotonic clock. */
    private record Reference(long aheadMs, long reportedMs, Trust trust) {}

    private enum Trust {
        /** Most brokers agree on this time. */
        AGREED,
        /** The controller's own clock, which may be the wrong one. */
        ONE_CLOCK,
        NONE
    }

    private final Clock local;
    private volatile Reference reference;
    /** The time of day less the monotonic clock: changes when the clock is set. */
    private long localAheadMs;

    private long untrustedUntilMs = Long.MIN_VALUE;
    private long comparedAtMs = Long.MIN_VALUE;

    /** Creates a clock that follows the local one until the controller reports. */
    public ClusterAgreedClock(Clock local) {
        this.local = local;
        localAheadMs = local.wallMs() - local.nowMs();
    }

    /**
     * Records the times from a response of the controller.
     *
     * @param controllerWallMs the controller's own clock, or 0 if it reports none
     * @param agreedWallMs the time that most brokers agree on; 0 if the controller does not compare them, and
     *     {@link #NO_AGREEMENT} if they differ
     */
    public void recordControllerTime(long controllerWallMs, long agreedWallMs) {
        long nowMs = local.nowMs();
        if (agreedWallMs > 0) {
            reference = new Reference(agreedWallMs - nowMs, nowMs, Trust.AGREED);
        } else if (agreedWallMs == NO_AGREEMENT) {
            reference = new Reference(0, nowMs, Trust.NONE);
        } else if (controllerWallMs > 0) {
            reference = new Reference(controllerWallMs - nowMs, nowMs, Trust.ONE_CLOCK);
        }
        detectJump();
    }

    private synchronized void detectJump() {
        long nowMs = local.nowMs();
        long aheadMs = local.wallMs() - nowMs;
        if (Math.abs(aheadMs - localAheadMs) > DIFFERENCE_MS_MAX) {
            untrustedUntilMs = nowMs + SETTLE_MS;
            comparedAtMs = nowMs + COMPARISON_MS;
        }
        localAheadMs = aheadMs;
    }

    @Override
    public synchronized boolean hasJustJumped() {
        detectJump();
        return local.nowMs() < comparedAtMs;
    }

    private synchronized boolean isSettled() {
        return local.nowMs() >= untrustedUntilMs;
    }

    /**
     * Returns whether data may be deleted by age. False if the clocks differ, the local one has recently jumped, or
     * there is no recent report.
     */
    public boolean isTrusted() {
        detectJump();
        Reference reported = reference;
        return reported != null
                && reported.trust != Trust.NONE
                && local.nowMs() - reported.reportedMs <= SILENCE_MS_MAX
                && isNear(reported)
                && isSettled();
    }

    private boolean isNear(Reference reported) {
        return Math.abs(local.wallMs() - local.nowMs() - reported.aheadMs) <= DIFFERENCE_MS_MAX;
    }

    @Override
    public long nowMs() {
        return local.nowMs();
    }

    /** Returns the local time, or the brokers' agreed time if the two are far apart. */
    @Override
    public long wallMs() {
        Reference reported = reference;
        return reported == null || reported.trust != Trust.AGREED || isNear(reported)
                ? local.wallMs()
                : local.nowMs() + reported.aheadMs;
    }
}
