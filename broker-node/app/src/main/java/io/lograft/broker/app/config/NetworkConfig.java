package io.lograft.broker.app.config;

import io.lograft.broker.budget.ConnectionLimitsConfig;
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
 * @param connections the connection limits of these listeners
 * @param threadsPerPool empty to derive it from the cores and the heap
 */
public record NetworkConfig(
        HostPort grpc,
        HostPort raft,
        HostPort http,
        HostPort advertised,
        Map<BrokerId, HostPort> external,
        KafkaListenerConfig kafka,
        ConnectionLimitsConfig connections,
        Optional<Integer> threadsPerPool) {
    public NetworkConfig {
        external = Map.copyOf(external);
        if (advertised.host().isEmpty()) {
            throw new IllegalArgumentException("an advertised address needs a host");
        }
    }

    /** Creates a configuration without Kafka listeners. */
    public NetworkConfig(HostPort grpc, HostPort raft, HostPort http, HostPort advertised) {
        this(
                grpc,
                raft,
                http,
                advertised,
                Map.of(),
                KafkaListenerConfig.NONE,
                ConnectionLimitsConfig.DEFAULT,
                Optional.empty());
    }
}
