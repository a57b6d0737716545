package io.lograft.broker.replica.transport;

/**
 * Sets how fast one broker sends and receives old records. Both slow down while the broker takes part in a copy and its
 * commits are slow. For one thread, but any may ask for the {@link #share}.
 */
public final class CopyRates {
    private final CopyThrottle throttle;
    private final CopyIntake intake;
    private final CopySlowdown slowdown = new CopySlowdown();
    private long reservedBytes;
    private long receivedCount;
    private volatile double share = 1;

    public CopyRates(CopyThrottle throttle, CopyIntake intake) {
        this.throttle = throttle;
        this.intake = intake;
    }

    /**
     * To be called once a second, before {@link #limit}.
     *
     * @param commitMs the mean time of a commit since the last call; NaN if there was none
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
