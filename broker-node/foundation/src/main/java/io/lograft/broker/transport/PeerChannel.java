package io.lograft.broker.transport;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.lograft.wire.CallTarget;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/**
 * A gRPC channel to one specific broker, which reconnects if a different broker responds. Restarted containers can swap
 * IP addresses while DNS still has the old ones, and gRPC would keep such a connection forever. Thread-safe.
 */
final class PeerChannel extends ManagedChannel {
    private static final long RECONNECT_INTERVAL_NS = TimeUnit.SECONDS.toNanos(1);

    private final ManagedChannel channel;
    private final Supplier<CallTarget> target;
    private final AtomicLong nextReconnectNs = new AtomicLong(System.nanoTime());

    PeerChannel(ManagedChannel channel, Supplier<CallTarget> target) {
        this.channel = channel;
        this.target = target;
    }

    @Override
    public <Q, R> ClientCall<Q, R> newCall(MethodDescriptor<Q, R> method, CallOptions options) {
        ClientCall<Q, R> call = channel.newCall(method, options);
        return options.getOption(PeerChannels.ANY_BROKER)
                ? call
                : target.get().attachTo(call, reached -> reconnectIfDue());
    }

    private void reconnectIfDue() {
        long nowNs = System.nanoTime();
        long dueNs = nextReconnectNs.get();
        if (nowNs - dueNs >= 0 && nextReconnectNs.compareAndSet(dueNs, nowNs + RECONNECT_INTERVAL_NS)) {
            channel.enterIdle();
        }
    }

    @Override
    public String authority() {
        return channel.authority();
    }

    @Override
    public ConnectivityState getState(boolean requestConnection) {
        return channel.getState(requestConnection);
    }

    @Override
    public void notifyWhenStateChanged(ConnectivityState source, Runnable callback) {
        channel.notifyWhenStateChanged(source, callback);
    }

    @Override
    public void resetConnectBackoff() {
        channel.resetConnectBackoff();
    }

    @Override
    public void enterIdle() {
        channel.enterIdle();
    }

    @Override
    public ManagedChannel shutdown() {
        channel.shutdown();
        return this;
    }

    @Override
    public ManagedChannel shutdownNow() {
        channel.shutdownNow();
        return this;
    }

    @Override
    public boolean isShutdown() {
        return channel.isShutdown();
    }

    @Override
    public boolean isTerminated() {
        return channel.isTerminated();
    }

    @Override
    public boolean awaitTermination(long timeout, TimeUnit unit) throws InterruptedException {
        return channel.awaitTermination(timeout, unit);
    }
}
