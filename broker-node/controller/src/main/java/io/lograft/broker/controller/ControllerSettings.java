package io.lograft.broker.controller;

/**
 * The controller's settings for detecting dead brokers and electing leaders.
 *
 * @param liveness when a broker counts as dead
 * @param probeTimeoutMs how long the controller waits for a broker to respond to a liveness probe
 * @param leaderReturn when leaderships return to their preferred replicas
 * @param electionWaitMs how long an election among restarted replicas waits for a spare report
 */
public record ControllerSettings(
        BrokerLivenessSettings liveness,
        long probeTimeoutMs,
        PreferredLeaderSettings leaderReturn,
        long electionWaitMs) {

    /** Creates settings with the default probe timeout. */
    public static ControllerSettings of(
            BrokerLivenessSettings liveness, PreferredLeaderSettings leaderReturn, long electionWaitMs) {
        return new ControllerSettings(liveness, 250, leaderReturn, electionWaitMs);
    }
}
