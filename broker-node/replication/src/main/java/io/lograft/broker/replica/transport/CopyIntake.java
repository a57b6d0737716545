package io.lograft.broker.replica.transport;

import io.lograft.model.BrokerId;
import java.util.HashMap;
import java.util.Map;

/**
 * Divides the rate at which this broker receives old records among the leaders that are sending some. Each learns its
 * part with the next acknowledgement. Safe for use by several threads.
 */
public final class CopyIntake {
    /** A leader that has sent nothing for this long leaves its part to the others. */
    private static final long IDLE_MS = 2_000;

    private final Map<BrokerId, Long> heardMs = new HashMap<>();
    private long bytesPerSecond;
    private double share = 1;
    private long receivedCount;

    /**
     * Sets the rate, or lifts it with 0.
     *
     * @param usableShare of this rate that may be used now
     */
    synchronized void limit(long rate, double usableShare) {
        bytesPerSecond = rate;
        share = usableShare;
    }

    /** All messages with old records that have ever arrived. */
    synchronized long receivedCount() {
        return receivedCount;
    }

    /** The leader has sent old records. Returns how fast it may go on. */
    synchronized CopyGrant received(BrokerId leader, long nowMs) {
        receivedCount++;
        heardMs.put(leader, nowMs);
        heardMs.values().removeIf(timeMs -> timeMs < nowMs - IDLE_MS);
        return new CopyGrant(Math.ceilDiv(bytesPerSecond, heardMs.size()), share);
    }
}
