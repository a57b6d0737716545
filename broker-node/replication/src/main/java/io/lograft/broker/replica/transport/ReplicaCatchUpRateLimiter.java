package io.lograft.broker.replica.transport;

/**
 * Limits the bytes that a leader sends to one replica that is catching up. The leader first reserves the bytes at the
 * broker-wide {@link CatchUpSendThrottle}. On top of those bytes, it may send as many as producers append, so that the
 * replica catches up under any load. A reassignment with its own throttle does not get this extra amount. Owned by:
 * partition loop.
 */
public final class ReplicaCatchUpRateLimiter {
    /** The longest wait before the next attempt, since the rates may change. */
    static final long WAIT_MS_MAX = 1_000;

    /** Records written while the replica requested nothing for this long earn no credit, and are throttled. */
    private static final long ABSENT_MS = 5 * WAIT_MS_MAX;

    private final CatchUpSendThrottle throttle;
    private CatchUpSendThrottle.Reservation reservation;
    /** The bytes that may be sent. Negative after a batch that was larger than the credit. */
    private long creditBytes;

    private long logBytes;
    private long lastAcquireMs = Long.MIN_VALUE;

    /** Either the bytes to send now, or the time to wait before the next attempt. */
    public record Permit(int bytes, long waitMs) {}

    public ReplicaCatchUpRateLimiter(CatchUpSendThrottle throttle) {
        this.throttle = throttle;
    }

    /**
     * Requests permission to send bytes. The caller then reports the actual size to {@link #sent}.
     *
     * @param logBytesNow the size of the leader's log
     */
    public Permit acquire(CatchUpSendThrottle.Limits limits, int wantedBytes, long logBytesNow, long nowMs) {
        if (limits.reassignmentRate() == 0 && lastAcquireMs >= nowMs - ABSENT_MS) {
            creditBytes += Math.max(0, logBytesNow - logBytes);
        }
        logBytes = logBytesNow;
        lastAcquireMs = nowMs;
        int bytes = Math.min(wantedBytes, throttle.messageBytesMax(limits));
        if (reservation != null && reservation.reassignmentRate() != limits.reassignmentRate()) {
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
                ? new Permit((int) Math.min(creditBytes, bytes), 0)
                : new Permit(0, Math.clamp(waitMs, 1, WAIT_MS_MAX));
    }

    public void sent(int bytes) {
        creditBytes -= bytes;
    }
}
