package io.lograft.client.transport;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.lograft.wire.CallTarget;

/**
 * The SDK's gRPC channel to one address, with the id of the broker behind it. The id is valid only while the connection
 * lasts, because a load balancer or DNS may route the next one to another broker. Owned by: client loop.
 */
final class ClientToBrokerConnection {
    private static final int UNKNOWN = -1;
    private static final long RETRY_AFTER_MS = 1_000;

    /** The JVM keeps the answers of DNS for this long by default. */
    private static final long RECHECK_AFTER_MS = 30_000;

    private final ClientLoop loop;
    private final ManagedChannel channel;

    /** An id, {@link #UNKNOWN} or {@link CallTarget#OTHER_CLUSTER}. */
    private int brokerId = UNKNOWN;

    private long identifiedMs;
    private boolean isRechecking;
    private long retriedMs = Long.MIN_VALUE / 2;

    ClientToBrokerConnection(ClientLoop loop, ManagedChannel channel) {
        this.loop = loop;
        this.channel = channel;
    }

    /** Creates a call that only the target serves. Any other broker refuses it, and is remembered. */
    <Q, R> ClientCall<Q, R> newCall(CallTarget target, MethodDescriptor<Q, R> method, CallOptions options) {
        return target.attachTo(channel.newCall(method, options), this::answeredBy);
    }

    /** Returns a channel whose calls all have this target. */
    Channel channelTo(CallTarget target) {
        return new Channel() {
            @Override
            public <Q, R> ClientCall<Q, R> newCall(MethodDescriptor<Q, R> method, CallOptions options) {
                return ClientToBrokerConnection.this.newCall(target, method, options);
            }

            @Override
            public String authority() {
                return channel.authority();
            }
        };
    }

    /** Records which broker answers on the current connection. */
    void answeredBy(int id) {
        if (brokerId == UNKNOWN) {
            identifiedMs = ClientLoop.nowMs();
            channel.notifyWhenStateChanged(ConnectivityState.READY, () -> loop.execute(() -> brokerId = UNKNOWN));
        }
        brokerId = id;
    }

    boolean leadsTo(int id) {
        return brokerId != UNKNOWN && brokerId == id;
    }

    /**
     * Returns true if this connection may reach the given broker. Returns false if connecting has failed, if another
     * broker responds at the address, or while the address is being rechecked.
     */
    boolean mayLeadTo(int id) {
        return !hasFailed() && !isRechecking && (brokerId == UNKNOWN || brokerId == id);
    }

    /**
     * Returns true if the channel is connected, and its address is neither known nor suspected to belong to a broker of
     * another cluster.
     */
    boolean isUsable() {
        return channel.getState(false) == ConnectivityState.READY
                && !isRechecking
                && brokerId != CallTarget.OTHER_CLUSTER;
    }

    /**
     * Checks on a new connection whether the address now leads to the target, once its DNS entry may have changed.
     * Running calls continue.
     */
    void recheckIfDue(CallTarget target, long nowMs) {
        if (isRechecking || brokerId == UNKNOWN || nowMs - identifiedMs < RECHECK_AFTER_MS) {
            return;
        }
        isRechecking = true;
        channel.enterIdle();
        ClientRpcSender.probe(channelTo(target), failure -> loop.execute(() -> isRechecking = false));
    }

    /** Skips the reconnect backoff, at most once a second. */
    void retryIfDue(long nowMs) {
        if (nowMs - retriedMs >= RETRY_AFTER_MS) {
            retryNow(nowMs);
        }
    }

    /** Skips the reconnect backoff. */
    void retryNow(long nowMs) {
        if (hasFailed()) {
            retriedMs = nowMs;
            channel.resetConnectBackoff();
        }
    }

    /** Returns true if connecting has failed, and has not succeeded since. */
    boolean hasFailed() {
        return channel.getState(false) == ConnectivityState.TRANSIENT_FAILURE;
    }

    /** Ends all calls, and returns the channel, which terminates a little later. */
    ManagedChannel close() {
        return channel.shutdownNow();
    }
}
