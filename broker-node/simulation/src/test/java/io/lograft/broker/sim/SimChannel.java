package io.lograft.broker.sim;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import java.util.concurrent.TimeUnit;

/** A process's gRPC channel to the machine of a broker. */
final class SimChannel extends ManagedChannel {
    private final SimCluster cluster;
    private final SimProcess from;
    private final int broker;

    SimChannel(SimCluster cluster, SimProcess from, int broker) {
        this.cluster = cluster;
        this.from = from;
        this.broker = broker;
    }

    @Override
    public <Q, R> ClientCall<Q, R> newCall(MethodDescriptor<Q, R> method, CallOptions options) {
        return new SimCall<>(cluster, method, from, cluster.process(broker));
    }

    @Override
    public String authority() {
        return "broker-" + broker;
    }

    // The channel holds nothing: each call connects by itself.

    @Override
    public ManagedChannel shutdown() {
        return this;
    }

    @Override
    public ManagedChannel shutdownNow() {
        return this;
    }

    @Override
    public boolean isShutdown() {
        return false;
    }

    @Override
    public boolean isTerminated() {
        return false;
    }

    @Override
    public boolean awaitTermination(long timeout, TimeUnit unit) {
        return false;
    }
}
