package io.lograft.broker.app.member;

import io.lograft.model.BrokerId;
import java.util.List;
import java.util.Map;

/**
 * Tells a broker that is cut off from one whose cluster has no controller at all. The first has outdated metadata, and
 * its clients are better off at another broker. The second must keep its clients, because its leaders still serve.
 *
 * <p>A broker that does not answer may be dead or out of reach, and counts as out of reach. Pure; for one thread.
 */
final class CutOffVerdict {
    /** An election ends well within this time. */
    static final long PATIENCE_MS = 2_000;

    /** After an election, the other brokers may find the controller a moment before this one. */
    private static final int SURVEYS_MIN = 2;

    private long connectedMs;
    private int badSurveyCount;

    /**
     * What a broker without a controller has learnt by asking.
     *
     * @param servers the brokers that were live when it last heard of them, and may have replicas
     * @param hasController the answer of each broker that gave one, including this broker
     */
    record Survey(List<BrokerId> voters, List<BrokerId> servers, Map<BrokerId, Boolean> hasController) {
        /** A few silent brokers could not take over. If they are dead, all others would send their clients away. */
        boolean mayOthersServeBetter() {
            return hasController.containsValue(true)
                    || (silentCount(voters) > voters.size() / 2 && silentCount(servers) > servers.size() / 3);
        }

        private long silentCount(List<BrokerId> brokers) {
            return brokers.stream().filter(id -> !hasController.containsKey(id)).count();
        }
    }

    /** The broker has a session with a controller. */
    void connected(long nowMs) {
        connectedMs = nowMs;
        badSurveyCount = 0;
    }

    boolean needsSurvey(long nowMs) {
        return nowMs - connectedMs >= PATIENCE_MS;
    }

    void surveyed(Survey survey, long nowMs) {
        badSurveyCount =
                needsSurvey(nowMs) && survey.mayOthersServeBetter() ? Math.min(SURVEYS_MIN, badSurveyCount + 1) : 0;
    }

    boolean isCutOff() {
        return badSurveyCount == SURVEYS_MIN;
    }
}
