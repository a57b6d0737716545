package io.lograft.broker.transport;

import io.grpc.ManagedChannel;

/** Opens channels to other brokers: {@link GrpcTransport}, or the simulator's network. */
@FunctionalInterface
public interface Dialer {
    ManagedChannel channel(String host, int port);

    /** For relayed calls, whose clients may not read: the windows of its channels grow only within a budget. */
    default Dialer forRelays() {
        return this;
    }

    /** For heartbeats: its channels use a thread that writes no log, so no disk holds them up. */
    default Dialer undisturbed() {
        return this;
    }
}
