package io.lograft.broker.controller;

/**
 * The controller's timeouts for fencing brokers, and its backoff for unfencing a flapping broker.
 *
 * @param sessionTimeoutMs a broker that is silent for this long is fenced ({@code broker.session.timeout.ms}); also the
 *     time that it has to find a new controller
 * @param streamGraceMs the time until a broker whose heartbeat stream to the controller has broken, or the former
 *     controller, is fenced
 * @param fenceRetryMs the time after which a fencing that is not yet in the metadata image is resubmitted
 * @param flapWindowMs the window in which a broker's fencings are counted
 * @param flapsFree the number of fencings in the window that cause no delay
 * @param unfenceDelayMs the unfencing delay after the first fencing beyond {@code flapsFree}, which doubles with each
 *     further one
 * @param unfenceDelayMaxMs the maximum delay
 */
public record LivenessSettings(
        long sessionTimeoutMs,
        long streamGraceMs,
        long fenceRetryMs,
        long flapWindowMs,
        int flapsFree,
        long unfenceDelayMs,
        long unfenceDelayMaxMs) {

    public LivenessSettings {
        if (sessionTimeoutMs < 1 || streamGraceMs < 0 || fenceRetryMs < 1) {
            throw new IllegalArgumentException("session timeout " + sessionTimeoutMs + " ms, grace " + streamGraceMs
                    + " ms and retry " + fenceRetryMs + " ms must be positive");
        }
    }

    /** Creates settings from the two configurable values, with defaults for the rest. */
    public static LivenessSettings of(long sessionTimeoutMs, long streamGraceMs) {
        return new LivenessSettings(sessionTimeoutMs, streamGraceMs, 1_000, 60_000, 3, 500, 10_000);
    }
}
