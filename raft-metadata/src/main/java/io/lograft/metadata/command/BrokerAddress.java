package io.lograft.metadata.command;

import io.lograft.model.AddressText;

/**
 * A broker's advertised address. {@code raft} is the {@code host:port} of its Raft server, or empty if it runs none.
 */
public record BrokerAddress(String host, int port, String raft) {
    /** {@code host:port} for clients and other brokers. */
    @Override
    public String toString() {
        return AddressText.of(host, port);
    }
}
