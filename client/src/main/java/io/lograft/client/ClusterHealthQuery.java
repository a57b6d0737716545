package io.lograft.client;

import io.grpc.MethodDescriptor;
import io.lograft.model.ErrorCode;
import io.lograft.model.Problem;
import io.lograft.proto.v1.AdminServiceGrpc;
import io.lograft.proto.v1.DescribeClusterRequest;
import io.lograft.proto.v1.DescribeHealthRequest;
import io.lograft.proto.v1.DescribeHealthResponse;
import io.lograft.proto.v1.DescribeLoadRequest;
import io.lograft.proto.v1.DescribeQuorumRequest;
import io.lograft.proto.v1.DescribeSecurityRequest;
import io.lograft.proto.v1.DescribeStorageRequest;
import io.lograft.proto.v1.DiagnosticsServiceGrpc;
import io.lograft.proto.v1.ListProblemsRequest;
import io.lograft.proto.v1.MetadataServiceGrpc;
import io.lograft.proto.v1.OperationsServiceGrpc;
import io.lograft.proto.v1.RemoteStorageServiceGrpc;
import io.lograft.proto.v1.SecurityServiceGrpc;
import java.util.Optional;

/** Asks for a {@link ClusterHealth}. Brokers up to 0.5.0 lack that call, so their part comes from the calls that they have. */
final class ClusterHealthQuery {
    private final AdminCalls calls;
    private final DescribeHealthRequest request;

    ClusterHealthQuery(AdminCalls calls, DescribeHealthRequest request) {
        this.calls = calls;
        this.request = request;
    }

    ClusterHealth run() {
        DescribeHealthResponse response;
        try {
            response = calls.callAndWait(DiagnosticsServiceGrpc.getDescribeHealthMethod(), request);
        } catch (LograftException failed) {
            if (failed.code() != ErrorCode.UNSUPPORTED_VERSION) {
                throw failed;
            }
            return withOlderBrokers(ofOlderBroker());
        }
        return response.getOlderBrokersCount() == 0
                ? ClusterHealth.of(response)
                : withOlderBrokers(response.toBuilder());
    }

    private DescribeHealthResponse.Builder ofOlderBroker() {
        DescribeHealthResponse.Builder all = DescribeHealthResponse.newBuilder()
                .setCluster(calls.callAndWait(
                        MetadataServiceGrpc.getDescribeClusterMethod(), DescribeClusterRequest.getDefaultInstance()));
        all.getCluster()
                .getBrokersList()
                .forEach(broker -> all.addOlderBrokers(broker.getEndpoint().getBrokerId()));
        if (!request.getTopicsOnly()) {
            tryCall(AdminServiceGrpc.getDescribeQuorumMethod(), DescribeQuorumRequest.getDefaultInstance())
                    .ifPresent(all::setQuorum);
            tryCall(OperationsServiceGrpc.getListProblemsMethod(), ListProblemsRequest.getDefaultInstance())
                    .ifPresent(problems -> all.putAllSinceMs(problems.getSinceMsMap()));
        }
        return all;
    }

    private ClusterHealth withOlderBrokers(DescribeHealthResponse.Builder all) {
        tryCall(
                        OperationsServiceGrpc.getDescribeLoadMethod(),
                        DescribeLoadRequest.newBuilder().setProcessesOnly(true).build())
                .ifPresent(load -> all.clearDamagedReplicas().addAllDamagedReplicas(load.getDamagedReplicasList()));
        if (!request.getTopicsOnly()) {
            tryCall(
                            RemoteStorageServiceGrpc.getDescribeStorageMethod(),
                            DescribeStorageRequest.newBuilder()
                                    .setBrokersOnly(true)
                                    .build())
                    .ifPresent(all::setStorage);
            tryCall(SecurityServiceGrpc.getDescribeSecurityMethod(), DescribeSecurityRequest.getDefaultInstance())
                    .stream()
                    .flatMap(security -> security.getBrokersList().stream())
                    .filter(broker -> !broker.getNote().isEmpty()
                            && all.getOlderBrokersList().contains(broker.getBrokerId()))
                    .forEach(broker -> all.addObservationsBuilder()
                            .setKind(Problem.SECURITY.name())
                            .setBrokerId(broker.getBrokerId())
                            .setCause(broker.getNote()));
        }
        return ClusterHealth.of(all.build());
    }

    /** Only a denial is thrown. An old or unhealthy cluster may not serve every call, and its description shows why. */
    private <Q, R> Optional<R> tryCall(MethodDescriptor<Q, R> method, Q question) {
        try {
            return Optional.of(calls.callAndWait(method, question));
        } catch (LograftException failed) {
            if (failed.code().isDenial()) {
                throw failed;
            }
            return Optional.empty();
        }
    }
}
