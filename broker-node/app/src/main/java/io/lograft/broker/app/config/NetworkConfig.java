package io.lograft.broker.app.config;

import io.lograft.broker.budget.ConnectionLimitsConfig;
import io.lograft.metadata.control.BrokerSettings;
import io.lograft.metadata.setting.NetworkSettingTable;
import io.lograft.model.BrokerId;
import java.util.Map;
import java.util.Optional;

/**
 * The broker's network configuration: listeners, advertised addresses, connection limits and thread counts.
 *
 * @param grpc for clients, other brokers and administration
 * @param raft for the other voters of the metadata quorum
 * @param http for {@code /metrics}, {@code /healthz} and {@code /readyz}
 * @param advertised where others reach the gRPC listener; its port is 0 if the listener's is
 * @param external where clients outside the brokers' network reach the gRPC listener of each broker
 * @param kafka for Kafka clients
 * @param connectionsByAddress {@code max.connections.per.ip.overrides} of the start, with its host names resolved
 * @param threadsPerPool empty to derive it from the cores and the heap
 */
public record NetworkConfig(
        HostPort grpc,
        HostPort raft,
        HostPort http,
        HostPort advertised,
        Map<BrokerId, HostPort> external,
        KafkaListenerConfig kafka,
        Map<String, Integer> connectionsByAddress,
        Optional<Integer> threadsPerPool) {
    public NetworkConfig {
        external = Map.copyOf(external);
        connectionsByAddress = Map.copyOf(connectionsByAddress);
        if (advertised.host().isEmpty()) {
            throw new IllegalArgumentException("an advertised address needs a host");
        }
    }

    /** Reads the connection limits of these listeners. It looks up no host name, so an event loop may call it. */
    public ConnectionLimitsConfig connections(BrokerSettings settings) {
        return new ConnectionLimitsConfig(
                settings.find(NetworkSettingTable.CONNECTIONS_MAX).orElse(ConnectionLimitsConfig.UNLIMITED),
                settings.get(NetworkSettingTable.CONNECTIONS_PER_IP),
                // Only the configuration may have names. The quorum accepts nothing but IP addresses.
                settings.isOverridden(BrokerConfigKeys.CONNECTIONS_PER_IP_OVERRIDES)
                        ? settings.get(BrokerConfigKeys.CONNECTIONS_PER_IP_OVERRIDES)
                        : connectionsByAddress,
                settings.get(NetworkSettingTable.CONNECTION_RATE_MAX),
                settings.get(NetworkSettingTable.CONNECTION_IDLE_MAX),
                settings.get(NetworkSettingTable.FAILED_AUTHENTICATION_DELAY));
    }
}
