package io.lograft.broker.app.config;

import java.time.Duration;

/**
 * The timeouts after which a silent broker or follower counts as gone.
 *
 * @param heartbeatInterval the time between a broker's heartbeats to the controller
 * @param sessionTimeout silence of a broker after which the controller fences it
 * @param disconnectGrace how long a broker that lost its connection to the controller has to reconnect before it is
 *     fenced
 * @param replicaLagMax how long a follower may stay behind before the leader requests its removal from the ISR
 */
public record LivenessConfig(
        Duration heartbeatInterval, Duration sessionTimeout, Duration disconnectGrace, Duration replicaLagMax) {
    public LivenessConfig {
        if (sessionTimeout.compareTo(heartbeatInterval.multipliedBy(2)) < 0) {
            throw new IllegalArgumentException("a session must last at least two heartbeats");
        }
    }
}
