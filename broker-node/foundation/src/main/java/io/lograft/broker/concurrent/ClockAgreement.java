package io.lograft.broker.concurrent;

/**
 * The time of day as the cluster has it, and whether it may be trusted enough to delete something for its age. The
 * controller's answer to each heartbeat has the time that most brokers agree on. Where this broker's own differs by
 * more than a minute, theirs counts: a wrong clock neither stamps records with a time long past, nor takes new records
 * for old. Any thread.
 *
 * <p>A clock that jumps was wrong before or is wrong now, and those of all brokers may be set by the same hand. So
 * after a jump nothing goes for its age for a while, whatever the others say.
 */
public final class ClockAgreement implements Clock {
    /** More than this between two clocks is no matter of delays. */
    static final long DIFFERENCE_MS_MAX = 60_000;

    /** An older report of the controller is out of date. */
    static final long SILENCE_MS_MAX = 60_000;

    /** How long a clock that jumped is not trusted. */
    static final long SETTLE_MS = 600_000;

    /** After so long, the heartbeats have told whether the other clocks jumped too, as they do when a laptop sleeps. */
    static final long COMPARISON_MS = 15_000;

    /** The controller's answer where the clocks of the brokers tell no common time. */
    public static final long NO_AGREEMENT = -1;

    /** The controller's last report; {@code aheadMs} is the time of day less the monotonic clock. */
    private record Reference(long aheadMs, long reportedMs, Trust trust) {}

    private enum Trust {
        /** Most brokers say so. */
        AGREED,
        /** The controller's own clock, which may be the wrong one. */
        ONE_CLOCK,
        NONE
    }

    private final Clock own;
    private volatile Reference reference;
    /** The time of day less the monotonic clock: changes when the clock is set. */
    private long ownAheadMs;

    private long untrustedUntilMs = Long.MIN_VALUE;
    private long comparedAtMs = Long.MIN_VALUE;

    /** Knows nothing yet, and goes by this machine's own clock. */
    public ClockAgreement(Clock own) {
        this.own = own;
        ownAheadMs = own.wallMs() - own.nowMs();
    }

    /**
     * An answer of the controller.
     *
     * @param controllerWallMs its own clock; 0 where it says nothing
     * @param agreedWallMs the time that most brokers agree on; 0 from a controller that does not compare them, {@link
     *     #NO_AGREEMENT} where they differ
     */
    public void recordControllerTime(long controllerWallMs, long agreedWallMs) {
        long nowMs = own.nowMs();
        if (agreedWallMs > 0) {
            reference = new Reference(agreedWallMs - nowMs, nowMs, Trust.AGREED);
        } else if (agreedWallMs == NO_AGREEMENT) {
            reference = new Reference(0, nowMs, Trust.NONE);
        } else if (controllerWallMs > 0) {
            reference = new Reference(controllerWallMs - nowMs, nowMs, Trust.ONE_CLOCK);
        }
        noteJump();
    }

    private synchronized void noteJump() {
        long nowMs = own.nowMs();
        long aheadMs = own.wallMs() - nowMs;
        if (Math.abs(aheadMs - ownAheadMs) > DIFFERENCE_MS_MAX) {
            untrustedUntilMs = nowMs + SETTLE_MS;
            comparedAtMs = nowMs + COMPARISON_MS;
        }
        ownAheadMs = aheadMs;
    }

    @Override
    public synchronized boolean hasJustJumped() {
        noteJump();
        return own.nowMs() < comparedAtMs;
    }

    private synchronized boolean isSettled() {
        return own.nowMs() >= untrustedUntilMs;
    }

    /**
     * False where nothing may be deleted for its age: clocks differ, this one has just jumped, or there is no recent
     * report.
     */
    public boolean isSound() {
        noteJump();
        Reference told = reference;
        return told != null
                && told.trust != Trust.NONE
                && own.nowMs() - told.reportedMs <= SILENCE_MS_MAX
                && isNear(told)
                && isSettled();
    }

    private boolean isNear(Reference told) {
        return Math.abs(own.wallMs() - own.nowMs() - told.aheadMs) <= DIFFERENCE_MS_MAX;
    }

    @Override
    public long nowMs() {
        return own.nowMs();
    }

    /** This machine's clock, or that of most brokers where it is far from it. */
    @Override
    public long wallMs() {
        Reference told = reference;
        return told == null || told.trust != Trust.AGREED || isNear(told) ? own.wallMs() : own.nowMs() + told.aheadMs;
    }
}
