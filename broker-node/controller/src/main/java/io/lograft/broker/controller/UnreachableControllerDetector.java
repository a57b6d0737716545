package io.lograft.broker.controller;

/**
 * Detects that this broker is the controller but no other broker can reach it: other voters respond on their Raft
 * ports, yet none has a broker session with this controller. Such a controller would fence all others and stop
 * failover, so it transfers the leadership to another voter.
 *
 * <p>After a transfer, this broker may be elected again, or no voter may take over. The wait before the next transfer
 * then doubles each time, up to a limit, until another broker reaches this controller. So voters that are all
 * unreachable, or just slow, do not keep swapping the leadership. Times are monotonic milliseconds. Owned by:
 * controller loop.
 */
final class UnreachableControllerDetector {
    private static final int DOUBLINGS_MAX = 6;

    private final long timeoutMs;
    private boolean isAlone;
    private long aloneSinceMs;
    private int transferCount;

    /** {@code timeoutMs} is how long other brokers have to come to a new controller. */
    UnreachableControllerDetector(long timeoutMs) {
        this.timeoutMs = timeoutMs;
    }

    /**
     * Checks the current state. Must be called several times a second.
     *
     * @param isController this broker is the controller
     * @param isReached another broker has a session with it
     * @param hasSuccessor another voter responds, and could lead
     * @return true if this broker should transfer the leadership now
     */
    boolean observe(boolean isController, boolean isReached, boolean hasSuccessor, long nowMs) {
        if (isController && isReached) {
            transferCount = 0;
        }
        if (!isController || isReached || !hasSuccessor) {
            isAlone = false;
            return false;
        }
        if (!isAlone) {
            isAlone = true;
            aloneSinceMs = nowMs;
        }
        if (nowMs - aloneSinceMs < timeoutMs << Math.min(transferCount, DOUBLINGS_MAX)) {
            return false;
        }
        transferCount++;
        aloneSinceMs = nowMs;
        return true;
    }
}
