package io.lograft.broker.api.access;

import io.grpc.MethodDescriptor;
import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import io.lograft.proto.v1.LogServiceGrpc;

/**
 * Says what becomes of clients' calls while a broker is cut off from its cluster. Their streams end, because they would
 * stay silent. The simple API is also refused, as its clients rely on this broker to find the leaders. Other clients
 * choose their brokers themselves, and may come back for what only this one has.
 */
final class CutOffCalls {
    static final Failure FAILURE = new Failure(
            ErrorCode.UNAVAILABLE, "this broker is cut off from its cluster's controller; use another broker");

    private CutOffCalls() {}

    static boolean isRefused(MethodDescriptor<?, ?> method) {
        return LogServiceGrpc.SERVICE_NAME.equals(method.getServiceName());
    }

    /** A relayed stream is another broker's to end, and gRPC's own services do not depend on the cluster. */
    static boolean isEnded(MethodDescriptor<?, ?> method) {
        return method.getFullMethodName().startsWith("lograft.")
                && !method.getType().serverSendsOneMessage()
                && RpcRules.of(method).audience() == RpcRule.Audience.SIGNED_IN;
    }
}
