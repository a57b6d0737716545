package io.lograft.client.fake;

import io.grpc.stub.StreamObserver;
import io.lograft.proto.v1.ClientAtBroker;
import io.lograft.proto.v1.DescribeClusterResponse;
import io.lograft.proto.v1.DescribeHealthRequest;
import io.lograft.proto.v1.DescribeHealthResponse;
import io.lograft.proto.v1.DescribeQuorumResponse;
import io.lograft.proto.v1.DiagnoseBrokerRequest;
import io.lograft.proto.v1.DiagnoseBrokerResponse;
import io.lograft.proto.v1.DiagnosticsServiceGrpc;
import io.lograft.proto.v1.ListClientsRequest;
import io.lograft.proto.v1.ListClientsResponse;
import java.util.List;
import java.util.function.Supplier;

/** Knows a small client at one broker, and a client that is the busiest only if its two brokers are added up. */
final class FakeDiagnosticsService extends DiagnosticsServiceGrpc.DiagnosticsServiceImplBase {
    private final int brokerId;
    private final Supplier<DescribeClusterResponse> cluster;
    private final Supplier<DescribeQuorumResponse> quorum;

    FakeDiagnosticsService(
            int brokerId, Supplier<DescribeClusterResponse> cluster, Supplier<DescribeQuorumResponse> quorum) {
        this.brokerId = brokerId;
        this.cluster = cluster;
        this.quorum = quorum;
    }

    @Override
    public void describeHealth(DescribeHealthRequest request, StreamObserver<DescribeHealthResponse> client) {
        DescribeHealthResponse.Builder health =
                DescribeHealthResponse.newBuilder().setCluster(cluster.get());
        if (!request.getTopicsOnly()) {
            health.setQuorum(quorum.get());
        }
        client.onNext(health.build());
        client.onCompleted();
    }

    @Override
    public void listClients(ListClientsRequest request, StreamObserver<ListClientsResponse> client) {
        List<ClientAtBroker> all =
                List.of(part(1, "small", 3_000), part(1, "größe\n", 2_000), part(2, "größe\n", 2_000));
        client.onNext(ListClientsResponse.newBuilder()
                .addAllClients(all)
                .addAllConnections(all)
                .build());
        client.onCompleted();
    }

    private static ClientAtBroker part(int broker, String clientId, double bytesRate) {
        return ClientAtBroker.newBuilder()
                .setBrokerId(broker)
                .setUser("jörg")
                .setClientId(clientId)
                .setProtocol("kafka")
                .setHost("10.0.0.7")
                .setPort(40_000)
                .setConnectionCount(1)
                .setReceivedBytesRate(bytesRate)
                .build();
    }

    @Override
    public void diagnoseBroker(DiagnoseBrokerRequest request, StreamObserver<DiagnoseBrokerResponse> client) {
        client.onNext(DiagnoseBrokerResponse.newBuilder()
                .setBrokerId(request.hasBrokerId() ? request.getBrokerId() : brokerId)
                .putFiles("log.txt", "started\n")
                .build());
        client.onCompleted();
    }
}
