package io.lograft.broker.api.access;

import io.grpc.MethodDescriptor;
import io.lograft.broker.access.BrokerAuthorizer;
import io.lograft.broker.transport.GrpcRelayHandlerRegistry;
import io.lograft.model.Failure;
import io.lograft.proto.v1.AdminServiceGrpc;
import io.lograft.proto.v1.DiagnosticsServiceGrpc;
import io.lograft.proto.v1.HistoryServiceGrpc;
import io.lograft.proto.v1.LogDirectoryServiceGrpc;
import io.lograft.proto.v1.MetadataServiceGrpc;
import io.lograft.proto.v1.OperationsServiceGrpc;
import io.lograft.proto.v1.RemoteStorageServiceGrpc;
import io.lograft.proto.v1.SecurityServiceGrpc;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decides which gRPC calls a starting broker serves before it has accepted the metadata. It serves the diagnostic calls
 * that show operators why the broker is not ready, calls between brokers or relayed to another broker, and calls that
 * need no authentication. It rejects other client calls at once, so that clients try the next broker, as if this one
 * were stopped.
 */
final class StartingBrokerCallPolicy {
    private static final Set<String> SERVICES = Set.of(
            DiagnosticsServiceGrpc.SERVICE_NAME, HistoryServiceGrpc.SERVICE_NAME, LogDirectoryServiceGrpc.SERVICE_NAME);

    private static final Set<String> METHODS = Stream.of(
                    MetadataServiceGrpc.getDescribeClusterMethod(),
                    AdminServiceGrpc.getDescribeQuorumMethod(),
                    AdminServiceGrpc.getDescribeFencingMethod(),
                    OperationsServiceGrpc.getListEventsMethod(),
                    OperationsServiceGrpc.getListProblemsMethod(),
                    OperationsServiceGrpc.getDescribeLoadMethod(),
                    OperationsServiceGrpc.getDescribeSettingsMethod(),
                    OperationsServiceGrpc.getSaveMetadataMethod(),
                    RemoteStorageServiceGrpc.getDescribeStorageMethod(),
                    SecurityServiceGrpc.getDescribeSecurityMethod())
            .map(MethodDescriptor::getFullMethodName)
            .collect(Collectors.toUnmodifiableSet());

    private StartingBrokerCallPolicy() {}

    /** Returns the failure with which the call is rejected, if the broker is still starting. */
    static Optional<Failure> check(BrokerAuthorizer authorizer, RpcAccessRules rules, MethodDescriptor<?, ?> method) {
        return authorizer.checkStarted().filter(starting -> !isServed(rules, method));
    }

    static boolean isServed(RpcAccessRules rules, MethodDescriptor<?, ?> method) {
        return rules.of(method).audience() != RpcAccessRule.Audience.SIGNED_IN
                || method.getFullMethodName().startsWith("grpc.")
                || method.getFullMethodName().startsWith(GrpcRelayHandlerRegistry.PREFIX)
                || SERVICES.contains(method.getServiceName())
                || METHODS.contains(method.getFullMethodName());
    }
}
