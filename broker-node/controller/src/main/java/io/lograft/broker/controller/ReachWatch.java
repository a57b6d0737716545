package io.lograft.broker.controller;

/**
 * Notices that this broker leads the quorum although no other broker reaches it: other voters answer on their Raft
 * ports, but no broker has come to the controller. Such a leader fences all others, and nothing fails over any more, so
 * it hands over to a voter that can be reached, under which the others come back.
 *
 * <p>Where it is elected again, or no voter took over, it waits twice as long each time, so that voters that all cannot
 * be reached, or that are merely slow, do not pass leadership to and fro. Times are monotonic milliseconds. Owned by:
 * controller loop.
 */
final class ReachWatch {
    private static final int DOUBLINGS_MAX = 6;

    private final long patienceMs;
    private boolean isAlone;
    private long aloneSinceMs;
    private int handOvers;

    /** {@code patienceMs} is how long other brokers have to come to a new controller. */
    ReachWatch(long patienceMs) {
        this.patienceMs = patienceMs;
    }

    /**
     * Looks at how things are now; to be called several times a second.
     *
     * @param isController this broker leads
     * @param isReached another broker has a session with it
     * @param hasSuccessor another voter answers, and could lead
     * @return true where this broker is to hand over now
     */
    boolean observe(boolean isController, boolean isReached, boolean hasSuccessor, long nowMs) {
        if (isController && isReached) {
            handOvers = 0;
        }
        if (!isController || isReached || !hasSuccessor) {
            isAlone = false;
            return false;
        }
        if (!isAlone) {
            isAlone = true;
            aloneSinceMs = nowMs;
        }
        if (nowMs - aloneSinceMs < patienceMs << Math.min(handOvers, DOUBLINGS_MAX)) {
            return false;
        }
        handOvers++;
        aloneSinceMs = nowMs;
        return true;
    }
}
