package io.lograft.wire;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.StatusRuntimeException;
import io.lograft.model.ErrorCode;
import java.util.function.Supplier;

/**
 * Rejects a gRPC call that was meant for another broker, according to its {@link CallTarget}, before any of its
 * requests is read. The status is {@code UNAVAILABLE}, as if nothing listened at the address. Thread-safe.
 */
public final class CallTargetCheck implements ServerInterceptor {
    private final String brokerId;
    private final Supplier<String> clusterId;

    /** The cluster id is empty while the broker does not know it yet. */
    public CallTargetCheck(int brokerId, Supplier<String> clusterId) {
        this.brokerId = Integer.toString(brokerId);
        this.clusterId = clusterId;
    }

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        String targetCluster = headers.get(CallTarget.CLUSTER_HEADER);
        String ownCluster = clusterId.get();
        if (targetCluster != null && !ownCluster.isEmpty() && !targetCluster.equals(ownCluster)) {
            // The caller is not authenticated yet, so this cluster's id is not disclosed.
            return refuse(call, CallTarget.OTHER_CLUSTER_TEXT, "another cluster, not to cluster " + targetCluster);
        }
        String targetBroker = headers.get(CallTarget.BROKER_HEADER);
        if (targetBroker != null && !targetBroker.equals(brokerId)) {
            return refuse(call, brokerId, "broker " + brokerId + ", not to broker " + targetBroker);
        }
        return next.startCall(call, headers);
    }

    private static <Q> ServerCall.Listener<Q> refuse(ServerCall<Q, ?> call, String reached, String where) {
        StatusRuntimeException refusal = GrpcErrors.exception(
                ErrorCode.UNAVAILABLE, "the address " + call.getAuthority() + " leads to " + where);
        Metadata trailers = refusal.getTrailers();
        trailers.put(CallTarget.REACHED_TRAILER, reached);
        call.close(refusal.getStatus(), trailers);
        return new ServerCall.Listener<>() {};
    }
}
