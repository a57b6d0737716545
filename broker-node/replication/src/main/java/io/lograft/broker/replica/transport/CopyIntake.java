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
    private volatile long bytesPerSecond;

    /** Sets the rate, or lifts it with 0. */
    public void limit(long rate) {
        bytesPerSecond = rate;
    }

    /** The leader has sent old records. Returns the rate that it may send at; 0 for any. */
    synchronized long received(BrokerId leader, long nowMs) {
        heardMs.put(leader, nowMs);
        heardMs.values().removeIf(timeMs -> timeMs < nowMs - IDLE_MS);
        return Math.ceilDiv(bytesPerSecond, heardMs.size());
    }
}
