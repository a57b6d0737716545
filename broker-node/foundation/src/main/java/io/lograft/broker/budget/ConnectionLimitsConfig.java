package io.lograft.broker.budget;

import java.time.Duration;
import java.util.Map;

/**
 * The broker's limits and timeouts for client connections. The settings have Kafka's meanings.
 *
 * @param clientsMax {@code max.connections}; with {@link #UNLIMITED}, only the heap size and the limit on open files
 *     restrict the number
 * @param perAddressMax {@code max.connections.per.ip}
 * @param overrides {@code max.connections.per.ip.overrides}, by IP address
 * @param perSecondMax {@code max.connection.creation.rate}, summed over all Kafka listeners
 * @param idleMax {@code connections.max.idle.ms}; zero or less keeps idle connections open
 * @param failedAuthenticationDelay {@code connection.failed.authentication.delay.ms}
 */
public record ConnectionLimitsConfig(
        int clientsMax,
        int perAddressMax,
        Map<String, Integer> overrides,
        int perSecondMax,
        Duration idleMax,
        Duration failedAuthenticationDelay) {
    public static final int UNLIMITED = Integer.MAX_VALUE;

    /** Kafka's Java clients close idle connections after 9 minutes, and do better if the broker does not do it first. */
    public static final ConnectionLimitsConfig DEFAULT = new ConnectionLimitsConfig(
            UNLIMITED, UNLIMITED, Map.of(), UNLIMITED, Duration.ofMinutes(10), Duration.ofMillis(100));

    public ConnectionLimitsConfig {
        overrides = Map.copyOf(overrides);
    }

    public int maxOf(String address) {
        return overrides.getOrDefault(address, perAddressMax);
    }
}
