package io.lograft.broker.app.member;

import io.lograft.model.BrokerId;
import java.util.List;
import java.util.Map;

/**
 * Decides why this broker has no session with the controller: either a network partition has isolated the broker, or
 * the whole cluster has no controller. An isolated broker has stale metadata, so its clients should move to other
 * brokers. If the whole cluster has no controller, the broker must keep its clients, because it still serves the
 * partitions that it leads.
 *
 * <p>The decision is based on polls of the other brokers. A broker that does not respond counts as unreachable,
 * although it may be dead. Does no I/O, and is not thread-safe.
 */
final class BrokerIsolationDetector {
    /** An election ends well within this time. */
    static final long GRACE_MS = 2_000;

    /** After an election, the other brokers may find the controller a moment before this one. */
    private static final int POLLS_MIN = 2;

    private long connectedMs;
    private int badPollCount;

    /**
     * The result of polling the other brokers.
     *
     * @param servers the brokers that were last known to be live, and may have replicas
     * @param hasController the response of each broker that gave one, including this broker
     */
    record PollResult(List<BrokerId> voters, List<BrokerId> servers, Map<BrokerId, Boolean> hasController) {
        /**
         * Returns true if another broker has a controller, or enough brokers are silent that they could run the
         * cluster. Fewer could not take over, and if they were dead, all others would wrongly reject their clients.
         */
        boolean mayOthersServeBetter() {
            return hasController.containsValue(true)
                    || (silentCount(voters) > voters.size() / 2 && silentCount(servers) > servers.size() / 3);
        }

        private long silentCount(List<BrokerId> brokers) {
            return brokers.stream().filter(id -> !hasController.containsKey(id)).count();
        }
    }

    /** Records that the broker has a controller session. */
    void connected(long nowMs) {
        connectedMs = nowMs;
        badPollCount = 0;
    }

    boolean needsPoll(long nowMs) {
        return nowMs - connectedMs >= GRACE_MS;
    }

    void recordPoll(PollResult result, long nowMs) {
        badPollCount = needsPoll(nowMs) && result.mayOthersServeBetter() ? Math.min(POLLS_MIN, badPollCount + 1) : 0;
    }

    boolean isCutOff() {
        return badPollCount == POLLS_MIN;
    }
}
