package io.lograft.broker.app.config;

import io.lograft.broker.budget.ConnectionConfig;

/**
 * Where the broker listens.
 *
 * @param grpc for clients, other brokers and administration
 * @param raft for the other voters of the metadata quorum
 * @param http for {@code /metrics}, {@code /healthz} and {@code /readyz}
 * @param advertised where others reach the gRPC listener; its port is 0 while the listener's is
 * @param kafka for clients that speak Kafka's protocol
 * @param connections the limits at these listeners
 */
public record NetworkConfig(
        HostPort grpc,
        HostPort raft,
        HostPort http,
        HostPort advertised,
        KafkaConfig kafka,
        ConnectionConfig connections) {
    public NetworkConfig {
        if (advertised.host().isEmpty()) {
            throw new IllegalArgumentException("an advertised address needs a host");
        }
    }

    /** Without Kafka's protocol. */
    public NetworkConfig(HostPort grpc, HostPort raft, HostPort http, HostPort advertised) {
        this(grpc, raft, http, advertised, KafkaConfig.NONE, ConnectionConfig.DEFAULT);
    }
}
