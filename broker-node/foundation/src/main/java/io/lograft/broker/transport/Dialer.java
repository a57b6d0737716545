package io.lograft.broker.transport;

import io.grpc.ManagedChannel;

/** Opens channels to other brokers: {@link GrpcTransport}, or the simulator's network. */
@FunctionalInterface
public interface Dialer {
    ManagedChannel channel(String host, int port);

    /** For heartbeats: its channels use a thread that writes no log, so no disk holds them up. */
    default Dialer undisturbed() {
        return this;
    }
}
