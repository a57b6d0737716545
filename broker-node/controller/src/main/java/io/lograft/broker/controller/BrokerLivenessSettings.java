package io.lograft.broker.controller;

/**
 * The controller's timeouts for fencing brokers, and its backoff for unfencing a flapping broker.
 *
 * @param sessionTimeoutMs a broker that is silent for this long is fenced ({@code broker.session.timeout.ms}). A broker
 *     also has this long to find a newly elected controller
 * @param streamGraceMs how long a broker whose heartbeat stream has broken has to reconnect before it is fenced. After
 *     an election, the former controller gets the same time
 * @param fenceRetryMs the time after which a fencing that is not yet in the metadata image is resubmitted
 * @param flapWindowMs the window in which a broker's fencings are counted
 * @param flapsFree how often a broker may be fenced in the window before its unfencing is delayed
 * @param unfenceDelayMs the first such delay; it doubles with each further fencing
 * @param unfenceDelayMaxMs the maximum delay
 */
public record BrokerLivenessSettings(
        long sessionTimeoutMs,
        long streamGraceMs,
        long fenceRetryMs,
        long flapWindowMs,
        int flapsFree,
        long unfenceDelayMs,
        long unfenceDelayMaxMs) {

    public BrokerLivenessSettings {
        if (sessionTimeoutMs < 1 || streamGraceMs < 0 || fenceRetryMs < 1) {
            throw new IllegalArgumentException("session timeout " + sessionTimeoutMs + " ms, grace " + streamGraceMs
                    + " ms and retry " + fenceRetryMs + " ms must be positive");
        }
    }

    /** Creates settings from the two configurable values, with defaults for the rest. */
    public static BrokerLivenessSettings of(long sessionTimeoutMs, long streamGraceMs) {
        return new BrokerLivenessSettings(sessionTimeoutMs, streamGraceMs, 1_000, 60_000, 3, 500, 10_000);
    }
}
