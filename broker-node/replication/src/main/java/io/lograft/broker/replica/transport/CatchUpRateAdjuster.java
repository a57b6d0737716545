package io.lograft.broker.replica.transport;

/**
 * Adjusts a broker's send and receive limits for catch-up replication. Both are reduced while the broker is copying
 * replicas and its commits are slow. Used by one thread, but any may read {@link #share}.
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
