package io.lograft.broker.replica.transport;

/**
 * Adjusts the rates at which a broker may send and receive records for replicas that are catching up. Both rates are
 * reduced while such copying runs and the broker is slow to commit produced records. Used by one thread, but any thread
 * may call {@link #share}, which returns the fraction of the full rate that is allowed now.
 */
public final class CatchUpRateAdjuster {
    private final CatchUpSendThrottle throttle;
    private final CatchUpReceiveThrottle intake;
    private final CatchUpSlowdownPolicy slowdown = new CatchUpSlowdownPolicy();
    private long reservedBytes;
    private long receivedCount;
    private volatile double share = 1;

    public CatchUpRateAdjuster(CatchUpSendThrottle throttle, CatchUpReceiveThrottle intake) {
        this.throttle = throttle;
        this.intake = intake;
    }

    /**
     * Updates the slowdown. Must be called once a second, before {@link #limit}.
     *
     * @param commitMs the mean commit latency since the last call; NaN if there was no commit
     */
    public void observe(double commitMs) {
        long reservedNow = throttle.reservedBytes();
        long receivedNow = intake.receivedCount();
        share = slowdown.next(commitMs, reservedNow > reservedBytes || receivedNow > receivedCount);
        reservedBytes = reservedNow;
        receivedCount = receivedNow;
    }

    /** Sets the rate of both directions, or lifts it with 0. */
    public void limit(long bytesPerSecond) {
        throttle.limit(bytesPerSecond, share);
        intake.limit(bytesPerSecond, share);
    }

    /** The part of the rate that copies may use now. */
    public double share() {
        return share;
    }
}
