package io.lograft.broker.transport;

import io.grpc.ManagedChannel;

/** Opens gRPC channels to other brokers. It is implemented by {@link GrpcTransport}, and by the simulator's network. */
@FunctionalInterface
public interface BrokerChannelFactory {
    ManagedChannel channel(String host, int port);

    /**
     * Returns a dialer for relayed calls. Their clients may not read, so its flow-control windows grow only within a
     * budget.
     */
    default BrokerChannelFactory forRelays() {
        return this;
    }

    /** Returns a dialer for heartbeats. Its channels use a thread that writes no log, so no disk can block them. */
    default BrokerChannelFactory forHeartbeats() {
        return this;
    }
}
