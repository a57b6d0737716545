package io.lograft.broker.api.operations;

import io.grpc.stub.StreamObserver;
import io.lograft.broker.service.ClusterState;
import io.lograft.broker.transport.GrpcUnaryResponder;
import io.lograft.broker.transport.PeerCalls;
import io.lograft.broker.usage.ClientSoftware;
import io.lograft.broker.usage.ClientTrafficStats;
import io.lograft.broker.usage.ClientUsageKey;
import io.lograft.broker.usage.ClientUsageTracker;
import io.lograft.metadata.image.BrokerImage;
import io.lograft.model.BrokerId;
import io.lograft.proto.v1.ClientAtBroker;
import io.lograft.proto.v1.DescribeHealthRequest;
import io.lograft.proto.v1.DescribeHealthResponse;
import io.lograft.proto.v1.DiagnoseBrokerRequest;
import io.lograft.proto.v1.DiagnoseBrokerResponse;
import io.lograft.proto.v1.DiagnosticsServiceGrpc;
import io.lograft.proto.v1.ListClientsRequest;
import io.lograft.proto.v1.ListClientsResponse;
import io.lograft.wire.GrpcErrors;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Serves the gRPC {@code DiagnosticsService}, which lists the clients of all brokers, and collects the cluster's health and each
 * broker's part of a debug bundle. Thread-safe.
 */
public final class DiagnosticsServiceApi extends DiagnosticsServiceGrpc.DiagnosticsServiceImplBase {
    private static final int CONNECTIONS_MAX = 2_000;

    /** The metrics alone may wait five seconds for other brokers. */
    private static final long REPORT_MS_MAX = 15_000;

    private final ClusterState state;
    private final ClientUsageTracker clientTracker;
    private final Supplier<CompletableFuture<DiagnoseBrokerResponse>> localReport;
    private final Function<DescribeHealthRequest, CompletableFuture<DescribeHealthResponse>> health;
    private final PeerCalls peers;
    private final Executor worker;

    /** {@code worker} walks over all connections, which must not hold up a network thread. */
    public DiagnosticsServiceApi(
            ClusterState state,
            ClientUsageTracker clientTracker,
            Supplier<CompletableFuture<DiagnoseBrokerResponse>> localReport,
            Function<DescribeHealthRequest, CompletableFuture<DescribeHealthResponse>> health,
            PeerCalls peers,
            Executor worker) {
        this.state = state;
        this.clientTracker = clientTracker;
        this.localReport = localReport;
        this.health = health;
        this.peers = peers;
        this.worker = worker;
    }

    @Override
    public void listClients(ListClientsRequest request, StreamObserver<ListClientsResponse> client) {
        ListClientsRequest ownOnly = request.toBuilder().setOwnClientsOnly(true).build();
        CompletableFuture<ListClientsResponse.Builder> all =
                CompletableFuture.supplyAsync(() -> localClients(request.getUser()), worker);
        for (BrokerImage broker : state.image().brokers().values()) {
            if (!request.getOwnClientsOnly() && broker.isLive() && !broker.id().equals(state.self())) {
                CompletableFuture<ListClientsResponse> theirs = peers.call(
                                broker.id(), DiagnosticsServiceGrpc.getListClientsMethod(), ownOnly)
                        .exceptionally(silent -> ListClientsResponse.newBuilder()
                                .addSilentBrokers(broker.id().value())
                                .build());
                all = all.thenCombine(theirs, (sum, more) -> {
                    int omitted = sum.getOmittedConnections() + more.getOmittedConnections();
                    return sum.mergeFrom(more).setOmittedConnections(omitted);
                });
            }
        }
        GrpcUnaryResponder.respondLater(client, all.thenApply(ListClientsResponse.Builder::build));
    }

    private ListClientsResponse.Builder localClients(String user) {
        Predicate<ClientUsageKey> isWanted = key -> user.isEmpty() || key.user().equals(user);
        ListClientsResponse.Builder response = ListClientsResponse.newBuilder();
        clientTracker.clients().stream()
                .filter(client -> isWanted.test(client.key()))
                .forEach(client -> response.addClients(message(client.key(), client.software(), client.flow())
                        .setConnectionCount(client.connectionCount())));
        List<ClientUsageTracker.Connection> connections = clientTracker.connections().stream()
                .filter(open -> isWanted.test(open.key()))
                .toList();
        connections.stream()
                .limit(CONNECTIONS_MAX)
                .forEach(open -> response.addConnections(message(open.key(), open.software(), open.rates())
                        .setPort(open.port())
                        .setSinceMs(open.sinceMs())));
        return response.setOmittedConnections(connections.size() - response.getConnectionsCount());
    }

    private ClientAtBroker.Builder message(ClientUsageKey key, ClientSoftware software, ClientTrafficStats rates) {
        return ClientAtBroker.newBuilder()
                .setBrokerId(state.self().value())
                .setUser(key.user())
                .setClientId(key.clientId())
                .setProtocol(key.protocol())
                .setHost(key.host())
                .setSoftware(software.name())
                .setSoftwareVersion(software.version())
                .setRequestsRate(rates.requests())
                .setReceivedBytesRate(rates.receivedBytes())
                .setSentBytesRate(rates.sentBytes())
                .setThrottledMsRate(rates.throttledMs());
    }

    /**
     * Collects one broker's report. A fenced broker is queried too: it may still be running, and its log then shows why
     * it is fenced.
     */
    @Override
    public void diagnoseBroker(DiagnoseBrokerRequest request, StreamObserver<DiagnoseBrokerResponse> client) {
        int brokerId =
                request.hasBrokerId() ? request.getBrokerId() : state.self().value();
        if (brokerId < 0) {
            client.onError(PeerCalls.unknown(brokerId));
            return;
        }
        // Without the id, a broker that has taken over the address cannot pass the call on again.
        CompletableFuture<DiagnoseBrokerResponse> report =
                brokerId == state.self().value()
                        ? localReport.get()
                        : peers.call(
                                new BrokerId(brokerId),
                                DiagnosticsServiceGrpc.getDiagnoseBrokerMethod(),
                                DiagnoseBrokerRequest.getDefaultInstance(),
                                REPORT_MS_MAX);
        // An error would make the client try all other brokers, and wait for each.
        GrpcUnaryResponder.respondLater(
                client,
                report.exceptionally(silent -> DiagnoseBrokerResponse.newBuilder()
                        .setBrokerId(brokerId)
                        .addFailures("no answer: " + GrpcErrors.of(silent).message())
                        .build()));
    }

    @Override
    public void describeHealth(DescribeHealthRequest request, StreamObserver<DescribeHealthResponse> client) {
        GrpcUnaryResponder.respondLater(client, health.apply(request));
    }
}
