package io.lograft.broker.replica.transport;

/**
 * How many bytes one replica that catches up may get now. It gets what it has reserved at the {@link CopyThrottle}. Unless
 * its reassignment has a throttle of its own, it also gets as much as producers write, so it catches up however busy
 * the partition is. Owned by: partition loop.
 */
public final class CopyAllowance {
    /** The longest time until the next look, as the rates may be others by then. */
    static final long WAIT_MS_MAX = 1_000;

    /** What was written while the replica did not ask for this long is old, and is throttled. */
    private static final long ABSENT_MS = 5 * WAIT_MS_MAX;

    private final CopyThrottle throttle;
    private CopyThrottle.Reservation reservation;
    /** Negative after a batch that was larger than the allowance. */
    private long creditBytes;

    private long logBytes;
    private long askedMs = Long.MIN_VALUE;

    /** Either bytes to send now, or the time after which to ask again. */
    public record Turn(int bytes, long waitMs) {}

    public CopyAllowance(CopyThrottle throttle) {
        this.throttle = throttle;
    }

    /**
     * Asks for bytes. The caller then tells {@link #sent}.
     *
     * @param logBytesNow the size of the leader's log
     */
    public Turn ask(CopyThrottle.Limits limits, int wantedBytes, long logBytesNow, long nowMs) {
        if (limits.ownRate() == 0 && askedMs >= nowMs - ABSENT_MS) {
            creditBytes += Math.max(0, logBytesNow - logBytes);
        }
        logBytes = logBytesNow;
        askedMs = nowMs;
        int bytes = Math.min(wantedBytes, throttle.messageBytesMax(limits));
        if (reservation != null && reservation.ownRate() != limits.ownRate()) {
            reservation = null;
        }
        if (reservation == null && creditBytes < bytes) {
            reservation = throttle.reserve(limits, bytes - creditBytes, nowMs);
        }
        long waitMs = reservation == null ? 0 : throttle.waitMs(reservation, nowMs);
        if (reservation != null && waitMs == 0) {
            creditBytes += reservation.bytes();
            reservation = null;
        }
        return creditBytes > 0
                ? new Turn((int) Math.min(creditBytes, bytes), 0)
                : new Turn(0, Math.clamp(waitMs, 1, WAIT_MS_MAX));
    }

    public void sent(int bytes) {
        creditBytes -= bytes;
    }
}
