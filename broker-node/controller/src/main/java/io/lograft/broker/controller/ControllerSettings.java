package io.lograft.broker.controller;

/**
 * The controller's settings.
 *
 * @param liveness when brokers count as gone
 * @param probeTimeoutMs how long a probe may take
 * @param leaderReturn when leaderships return to their preferred replicas
 */
public record ControllerSettings(LivenessSettings liveness, long probeTimeoutMs, PreferredLeaderSettings leaderReturn) {

    /** Creates settings with the default probe timeout. */
    public static ControllerSettings of(LivenessSettings liveness, PreferredLeaderSettings leaderReturn) {
        return new ControllerSettings(liveness, 250, leaderReturn);
    }
}
