package io.lograft.broker.api.access;

import io.grpc.MethodDescriptor;
import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import io.lograft.proto.v1.LogServiceGrpc;

/**
 * Decides which gRPC calls of clients are ended or rejected while a broker is cut off from its cluster.
 *
 * <p>Open streams are ended, because they would stay silent. New calls of the simple API are rejected, because its
 * clients rely on this broker to find the leaders. Other clients choose their brokers themselves, and may come back for
 * data that only this broker has.
 */
final class IsolatedBrokerCallPolicy {
    static final Failure FAILURE = new Failure(
            ErrorCode.UNAVAILABLE, "this broker is cut off from its cluster's controller; use another broker");

    private IsolatedBrokerCallPolicy() {}

    static boolean isRefused(MethodDescriptor<?, ?> method) {
        return LogServiceGrpc.SERVICE_NAME.equals(method.getServiceName());
    }

    /**
     * Returns whether an open call of this method is ended. A relayed stream is left to the broker that serves it, and
     * gRPC's built-in services do not depend on the cluster.
     */
    static boolean isEnded(RpcAccessRules rules, MethodDescriptor<?, ?> method) {
        return method.getFullMethodName().startsWith("lograft.")
                && !method.getType().serverSendsOneMessage()
                && rules.of(method).audience() == RpcAccessRule.Audience.SIGNED_IN;
    }
}
