package io.lograft.wire;

import io.grpc.ClientCall;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.Status;
import java.util.function.IntConsumer;

/**
 * The cluster and broker that a gRPC call is meant for. An address does not identify a broker: a published port, a
 * tunnel or a stale DNS entry may lead to another one. So the caller names its target in headers, and
 * {@link CallTargetCheck} rejects the call at any other broker.
 *
 * @param clusterId empty if any cluster may answer
 * @param brokerId {@link #ANY_BROKER} if any broker of that cluster may answer
 */
public record CallTarget(String clusterId, int brokerId) {
    public static final int ANY_BROKER = -1;

    /** Stands for the id of a broker that belongs to another cluster. */
    public static final int OTHER_CLUSTER = -2;

    static final Metadata.Key<String> CLUSTER_HEADER = CallHeaders.key("lograft-target-cluster");
    static final Metadata.Key<String> BROKER_HEADER = CallHeaders.key("lograft-target-broker");

    /** The trailer of a refusal. It has the id of the broker that was reached, or {@link #OTHER_CLUSTER_TEXT}. */
    static final Metadata.Key<String> REACHED_TRAILER = CallHeaders.key("lograft-reached");

    static final String OTHER_CLUSTER_TEXT = "other-cluster";

    /**
     * Returns the call with this target in its headers.
     *
     * @param onMisdirected runs before the call fails at another broker, and gets that broker's id or {@link #OTHER_CLUSTER}
     */
    public <Q, R> ClientCall<Q, R> attachTo(ClientCall<Q, R> call, IntConsumer onMisdirected) {
        return new SimpleForwardingClientCall<>(call) {
            @Override
            public void start(ClientCall.Listener<R> listener, Metadata headers) {
                if (!clusterId.isEmpty()) {
                    headers.put(CLUSTER_HEADER, clusterId);
                }
                if (brokerId != ANY_BROKER) {
                    headers.put(BROKER_HEADER, Integer.toString(brokerId));
                }
                super.start(new RefusalListener<>(listener, onMisdirected), headers);
            }
        };
    }

    private static final class RefusalListener<R> extends SimpleForwardingClientCallListener<R> {
        private final IntConsumer onMisdirected;

        private RefusalListener(ClientCall.Listener<R> next, IntConsumer onMisdirected) {
            super(next);
            this.onMisdirected = onMisdirected;
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            String reached = trailers.get(REACHED_TRAILER);
            if (reached != null) {
                // A relay passes trailers on. Its client would conclude that it is connected to the wrong broker
                // itself.
                trailers.discardAll(REACHED_TRAILER);
                onMisdirected.accept(brokerIdIn(reached));
            }
            super.onClose(status, trailers);
        }

        private static int brokerIdIn(String trailer) {
            boolean isId = trailer.matches("[0-9]{1,10}") && Long.parseLong(trailer) <= Integer.MAX_VALUE;
            return isId ? Integer.parseInt(trailer) : OTHER_CLUSTER;
        }
    }
}
