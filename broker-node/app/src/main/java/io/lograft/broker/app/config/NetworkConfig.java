package io.lograft.broker.app.config;

import io.lograft.broker.budget.ConnectionConfig;
import io.lograft.model.BrokerId;
import java.util.Map;
import java.util.Optional;

/**
 * Where the broker listens.
 *
 * @param grpc for clients, other brokers and administration
 * @param raft for the other voters of the metadata quorum
 * @param http for {@code /metrics}, {@code /healthz} and {@code /readyz}
 * @param advertised where others reach the gRPC listener; its port is 0 while the listener's is
 * @param external where clients outside the brokers' network reach the gRPC listener of each broker
 * @param kafka for clients that speak Kafka's protocol
 * @param connections the limits at these listeners
 * @param threadsPerPool empty if the cores and the heap decide
 */
public record NetworkConfig(
        HostPort grpc,
        HostPort raft,
        HostPort http,
        HostPort advertised,
        Map<BrokerId, HostPort> external,
        KafkaConfig kafka,
        ConnectionConfig connections,
        Optional<Integer> threadsPerPool) {
    public NetworkConfig {
        external = Map.copyOf(external);
        if (advertised.host().isEmpty()) {
            throw new IllegalArgumentException("an advertised address needs a host");
        }
    }

    /** Without Kafka's protocol. */
    public NetworkConfig(HostPort grpc, HostPort raft, HostPort http, HostPort advertised) {
        this(grpc, raft, http, advertised, Map.of(), KafkaConfig.NONE, ConnectionConfig.DEFAULT, Optional.empty());
    }
}
